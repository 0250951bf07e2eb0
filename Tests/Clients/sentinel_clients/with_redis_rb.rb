# Ruby's redis. With the argument `replica`, a write counts once it has been read back from a replica.
require 'redis'

$stdout.sync = true
sentinels = ENV['SENTINELS'].split.map { |port| { host: '127.0.0.1', port: port.to_i } }
redis = Redis.new(url: "redis://mymaster/#{ENV['DATABASE']}", sentinels: sentinels, role: :master, timeout: 0.5)
replica = Redis.new(url: "redis://mymaster/#{ENV['DATABASE']}", sentinels: sentinels, role: :slave, timeout: 0.5) if ARGV.any?
(0..).each do |number|
  begin
    key = "done:#{['redis-rb', *ARGV].join('-')}:#{number}"
    redis.set(key, 1)
    abort "the replica lacks #{key}" if replica && !replica.get(key)
    puts "#{number} #{Time.now.to_f}"
  rescue Redis::BaseError, SystemCallError # redis 4.8 does not wrap a reset during connect.
  end
  sleep 0.02
end
