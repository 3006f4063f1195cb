# frozen_string_literal: true

# Runs a Ruby function against the Runtime API, as Lambda's runtime client does.

require "json"
require "logger"
require "socket"
require "stringio"
require "time"

# Lambda's client has loaded these, so functions use them without a require. Loading them only on
# first use keeps the start short.
autoload :Net, "net/http"
autoload :Timeout, "timeout"
autoload :URI, "uri"

# The `context` argument of a handler.
class LambdaContext
  attr_reader :aws_request_id, :client_context, :deadline_ms, :function_name, :function_version, :identity,
              :invoked_function_arn, :log_group_name, :log_stream_name, :memory_limit_in_mb, :tenant_id

  def initialize(headers)
    @aws_request_id = headers["lambda-runtime-aws-request-id"]
    @invoked_function_arn = headers["lambda-runtime-invoked-function-arn"]
    @deadline_ms = headers["lambda-runtime-deadline-ms"].to_i
    @tenant_id = headers["lambda-runtime-aws-tenant-id"]
    @client_context = headers["lambda-runtime-client-context"]&.then { |text| JSON.parse(text) }
    @function_name, @function_version, @memory_limit_in_mb, @log_group_name, @log_stream_name =
      %w[FUNCTION_NAME FUNCTION_VERSION FUNCTION_MEMORY_SIZE LOG_GROUP_NAME LOG_STREAM_NAME]
      .map { |name| ENV["AWS_LAMBDA_#{name}"] }
  end

  def get_remaining_time_in_millis
    [@deadline_ms - Process.clock_gettime(Process::CLOCK_REALTIME, :millisecond), 0].max
  end
end

module BerthRuntime
  SLOTS = ENV.fetch("AWS_LAMBDA_MAX_CONCURRENCY", "1").to_i
  JSON_LOGS = ENV["AWS_LAMBDA_LOG_FORMAT"] == "JSON"

  # One connection to the Runtime API.
  class Connection
    def initialize
      host, _, port = ENV.fetch("AWS_LAMBDA_RUNTIME_API").rpartition(":")
      @socket = TCPSocket.new(host, port.to_i)
      @socket.setsockopt(Socket::IPPROTO_TCP, Socket::TCP_NODELAY, true)
    end

    # Blocks until there is a call, and returns its headers and payload.
    def next_call
      request("GET", "invocation/next", "", "")
    end

    def post(path, body, type = "application/json")
      request("POST", path, "Content-Type: #{type}\r\nContent-Length: #{body.bytesize}\r\n", body)
    end

    private

    def request(verb, path, fields, body)
      @socket.write("#{verb} /2018-06-01/runtime/#{path} HTTP/1.1\r\nHost: berth\r\n#{fields}\r\n", body)
      # The worker closes the connection when it stops the sandbox.
      head = @socket.gets("\r\n\r\n") or exit
      headers = head.force_encoding(Encoding::UTF_8).split("\r\n").drop(1).to_h do |line|
        name, _, value = line.partition(":")
        [name.downcase, value.strip]
      end
      [headers, @socket.read(headers["content-length"].to_i).force_encoding(Encoding::UTF_8)]
    end
  end

  # Gives loggers that write to the console Lambda's format, or the format and level of LoggingConfig.
  module ConsoleLogger
    LEVELS = %w[DEBUG INFO WARN ERROR FATAL].freeze

    def initialize(device, *arguments, **options)
      if device.nil? || device.equal?($stdout) || device.equal?($stderr)
        device ||= $stdout
        options[:formatter] ||= LogFormatter.new
        options[:level] ||= LEVELS.index(ENV["AWS_LAMBDA_LOG_LEVEL"]) || 0 if JSON_LOGS
      end
      super(device, *arguments, **options)
    end
  end

  # Gives each call its trace id in ENV. The C library never frees a variable's former values, and
  # threads share them, so the process's real environment has the id only in the first calls.
  module TraceId
    NAME = "_X_AMZN_TRACE_ID"
    @exports_left = SLOTS == 1 ? 10_000 : 0

    class << self
      def assign(id)
        exported = (@exports_left -= 1) >= 0
        ENV[NAME] = exported ? id : nil
        holder.thread_variable_set(NAME, exported ? nil : id)
      end

      def hidden(name)
        holder.thread_variable_get(NAME) if name == NAME
      end

      private

      def holder
        SLOTS == 1 ? Thread.main : Thread.current
      end
    end

    def [](name)
      super || TraceId.hidden(name)
    end

    def fetch(name, *)
      name == NAME && self[name] || super
    end

    def key?(name)
      super || !TraceId.hidden(name).nil?
    end
  end

  # Adds the request id to each line.
  class LogFormatter < Logger::Formatter
    def call(severity, time, program, message)
      id = SLOTS > 1 ? Thread.current.thread_variable_get(:aws_request_id) : $_global_aws_request_id
      text = msg2str(message)
      if JSON_LOGS
        fields = { timestamp: time.getutc.iso8601(3), level: severity, message: BerthRuntime.utf8(text),
                   logger: program, requestId: id, tenantId: BerthRuntime.tenant_id }
        "#{JSON.generate(fields.compact)}\n"
      else
        "#{severity[0]}, [#{format_datetime(time)} ##{Process.pid}] #{severity.rjust(5)} #{id} -- #{program}: #{text}\n"
      end
    end
  end

  class << self
    # A sandbox serves only one tenant ID, so its threads can share the value.
    attr_reader :tenant_id

    def main
      $stdout.sync = true
      Logger.prepend(ConsoleLogger)
      ENV.singleton_class.prepend(TraceId)
      connection = Connection.new
      load_handler(connection)
      (SLOTS - 1).times { Thread.new { serve(Connection.new) }.abort_on_exception = true }
      serve(connection)
    end

    def utf8(text)
      text = text.to_s.dup
      text.force_encoding(Encoding::UTF_8) if text.encoding == Encoding::BINARY
      text.encode(Encoding::UTF_8, invalid: :replace, undef: :replace).scrub
    end

    private

    # As in Lambda, a missing class or method is noticed only by a call.
    def load_handler(connection)
      parts = ENV.fetch("_HANDLER").split(".")
      unless parts.size.between?(2, 3)
        raise ArgumentError, "Invalid handler #{parts}: expected FILE.METHOD or FILE.CLASS.METHOD"
      end

      @owner = parts[1] if parts.size == 3
      @method = parts.last
      # Methods that a file defines at its top level belong to every object.
      @receiver = Object.new
      $LOAD_PATH.unshift(Dir.pwd) unless $LOAD_PATH.include?(Dir.pwd)
      require parts.first
    rescue Exception => e
      report(connection, "init/error", "Init", e, "Init error when loading handler #{ENV["_HANDLER"]}")
      exit 252
    end

    def serve(connection)
      loop do
        headers, payload = connection.next_call
        id = headers["lambda-runtime-aws-request-id"]
        $_global_aws_request_id = id
        @tenant_id = headers["lambda-runtime-aws-tenant-id"]
        Thread.current.thread_variable_set(:aws_request_id, id)
        TraceId.assign(headers["lambda-runtime-trace-id"])
        answer(connection, "invocation/#{id}", headers, payload)
      end
    end

    def answer(connection, path, headers, payload)
      kind = "Runtime"
      event = JSON.parse(payload.start_with?("\uFEFF") ? payload.byteslice(3..) : payload)
      kind = "Function"
      context = LambdaContext.new(headers)
      result = (@owner ? Object.const_get(@owner) : @receiver).__send__(@method, event: event, context: context)
      raw = result.is_a?(IO) || result.is_a?(StringIO)
      body = (raw ? result.read : result.to_json).to_s
    rescue Exception => e
      # Lambda's client also gives up its sandbox after these.
      fatal = e.is_a?(NameError) || !e.is_a?(StandardError)
      report(connection, "#{path}/error", kind, e,
             fatal ? "Critical exception from handler" : "Error raised from handler method")
      exit 255 if fatal
    else
      connection.post("#{path}/response", body, raw ? "application/unknown" : "application/json")
    end

    def report(connection, path, kind, error, title)
      frames = (error.backtrace_locations || []).first(100).take_while { |frame| frame.path != __FILE__ }
      fields = { errorMessage: utf8(error.message), errorType: "#{kind}<#{error.class}>",
                 stackTrace: frames.map { |frame| utf8(frame) } }
      if JSON_LOGS
        entry = { timestamp: Time.now.utc.iso8601(3), level: "ERROR", message: title, **fields,
                  requestId: Thread.current.thread_variable_get(:aws_request_id), tenantId: tenant_id }
        $stdout.write("#{JSON.generate(entry.compact)}\n")
      else
        $stdout.write("#{title}\n#{JSON.pretty_generate(fields)}\n")
      end
      connection.post(path, JSON.generate(fields))
    end
  end
end

BerthRuntime.main
