MEETING = Queue.new
ARRIVALS = Queue.new

def handler(event:, context:)
  case event
  when "context"
    [context.aws_request_id, context.function_name, context.function_version, context.invoked_function_arn,
     context.client_context["custom"]["city"], ENV["COLOUR"], ENV["_X_AMZN_TRACE_ID"],
     context.get_remaining_time_in_millis.positive?].join(" ")
  when "hang" then sleep
  when "io" then StringIO.new("raw")
  when "large" then "x" * (7 << 20)
  when "loaded" then "#{Net::HTTP} #{URI}"
  when "log" then Logger.new($stdout).info("noted")
  when "meet"
    ARRIVALS << 1
    2.times { MEETING << event } if ARRIVALS.size == 2
    MEETING.pop
  when "misspell" then evnet
  when "throw" then raise ArgumentError, "as asked"
  when "trace" then ENV.key?("_X_AMZN_TRACE_ID") && ENV.fetch("_X_AMZN_TRACE_ID")
  else event
  end
end
