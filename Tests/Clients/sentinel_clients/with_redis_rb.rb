# Ruby's redis.
require 'redis'

$stdout.sync = true
sentinels = ENV['SENTINELS'].split.map { |port| { host: '127.0.0.1', port: port.to_i } }
redis = Redis.new(url: "redis://mymaster/#{ENV['DATABASE']}", sentinels: sentinels, role: :master, timeout: 0.5)
(0..).each do |number|
  begin
    redis.set("done:redis-rb:#{number}", 1)
    puts "#{number} #{Time.now.to_f}"
  rescue Redis::BaseError, SystemCallError # redis 4.8 does not wrap a reset during connect.
  end
  sleep 0.02
end
