# shellcheck shell=bash
# The steps that run in the guest. The agent limits their time.

await() {
  until "$@" >/dev/null 2>&1; do sleep 2; done
}

await_ready() {
  local port
  for port in 20111 20151 20210; do
    await curl -f "$ADDRESS:$port/ready"
  done
  await request /ready
}

request() {
  # shellcheck source=/dev/null
  . ~/access
  curl -sS --fail-with-body --aws-sigv4 aws:amz:us-east-1:lambda -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    ${AWS_CA_BUNDLE:+--cacert "$AWS_CA_BUNDLE"} "$AWS_ENDPOINT_URL$1" "${@:2}"
}

# Deploys probe.py as the function $1, with 128 MB of memory and $2 MB of /tmp if that is given.
create() {
  local fields='"Runtime":"python3.11","Handler":"probe.handler","Role":"arn:aws:iam::000000000000:role/any","Timeout":120'
  fields+=${2:+,\"EphemeralStorage\":{\"Size\":$2\}}
  zip -qj probe.zip /test/probe.py
  request /2015-03-31/functions -d "{\"FunctionName\":\"$1\",$fields,\"Code\":{\"ZipFile\":\"$(base64 -w0 probe.zip)\"}}"
}

# Calls the function $1 with the action $2 of probe.py and its argument $3. The rest are options of curl.
call() {
  request "/2015-03-31/functions/$1/invocations" -d "[\"$2\",\"${3:-}\"]" "${@:4}"
}

# Waits until a call of the action "hold" runs.
await_held() {
  await pgrep -xf "sleep $1"
}

has_metric() {
  curl -sS "$ADDRESS:20210/metrics" | grep -E "^berth_worker_$1"
}

running() {
  systemctl list-units --plain --no-legend --state=active,activating,deactivating 'berth-*' | sed 's/^berth-//; s/\..*//' | xargs
}

has_no_jobs() {
  [ -z "$(systemctl list-jobs --no-legend)" ]
}

# Prints a property of the four services.
property() {
  systemctl show --value -p "$1" berth-{node,events,worker,front-end} | xargs
}
