#!/bin/sh
# Writes image.tar, a container image whose function returns "from an image".
set -eu

cat >bootstrap <<'BOOTSTRAP'
#!/busybox sh
api=http://$AWS_LAMBDA_RUNTIME_API/2018-06-01/runtime/invocation
while id=$(/busybox wget -SO /dev/null "$api/next" 2>&1 | /busybox sed -n 's/.*-request-id: //Ip'); do
  /busybox wget -qO /dev/null --post-data '"from an image"' "$api/$id/response"
done
BOOTSTRAP
chmod 755 bootstrap
umoci init --layout image
umoci new --image image:latest
# 'umoci insert' of version 0.4 writes layers without their end.
umoci unpack --rootless --image image:latest bundle
cp bootstrap "$(command -v busybox)" bundle/rootfs
umoci repack --image image:latest bundle
umoci config --image image:latest --config.entrypoint /bootstrap
tar cf image.tar -C image .
