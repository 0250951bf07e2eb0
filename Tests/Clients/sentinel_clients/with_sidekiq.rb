# Sidekiq: its own program runs the jobs that `produce` sends.
require 'sidekiq'

$stdout.sync = true
Redis.silence_deprecations = true
sentinels = ENV['SENTINELS'].split.map { |port| { host: '127.0.0.1', port: port.to_i } }
options = { url: "redis://mymaster/#{ENV['DATABASE']}", sentinels: sentinels, role: :master, network_timeout: 2 }
Sidekiq.configure_server { |config| config.redis = options }
Sidekiq.configure_client { |config| config.redis = options }
Sidekiq.logger.level = Logger::WARN

# Its program ends if the first call fails.
begin
  Sidekiq.redis_info
rescue Redis::BaseError
  retry
end

class Add
  include Sidekiq::Worker

  def perform(number)
    Sidekiq.redis { |redis| redis.set("done:sidekiq:#{number}", 1) }
    puts "#{number} #{Time.now.to_f}"
  end
end

if ARGV == ['produce']
  (0..).each do |number|
    begin
      Add.perform_async(number)
    rescue Redis::BaseError, SystemCallError # redis 4.8 does not wrap a reset during connect.
    end
    sleep 0.05
  end
end
