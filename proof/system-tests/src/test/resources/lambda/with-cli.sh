#!/usr/bin/env bash
# The life of a function by Debian's AWS command line. Prints what it sees.
set -euo pipefail

lambda() {
  /usr/bin/aws --endpoint-url "${AWS_ENDPOINT_URL:?}" --cli-binary-format raw-in-base64-out --output text \
    lambda "$@" --function-name by-cli
}

refusal() {
  { lambda invoke result 2>&1 || true; } | grep -o '[A-Za-z]*Exception'
}

lambda create-function --runtime python3.11 --handler function.handler --zip-file fileb://code.zip \
  --role arn:aws:iam::000000000000:role/any --publish >/dev/null
lambda wait function-active
lambda invoke --payload '{"say": "hello", "return": 42}' --log-type Tail --query LogResult result | base64 -d | grep hello
echo "result $(<result)"
echo "$(lambda invoke --payload '{"fail": "boom"}' --query FunctionError result) $(grep -o boom result)"
lambda create-alias --name live --function-version 1 >/dev/null
echo "version $(lambda invoke --qualifier live --query ExecutedVersion result)"
lambda put-function-concurrency --reserved-concurrent-executions 0 >/dev/null
refusal
lambda delete-function
refusal
