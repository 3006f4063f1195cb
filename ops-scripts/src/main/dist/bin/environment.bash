# Prepares the environment of Berth's JVMs. Sourced by berth and berth-service.
# shellcheck shell=bash

# Without an installed locale, as in containers and cron jobs, Java decodes only ASCII. It would
# silently corrupt other characters in payloads and paths.
case $(locale charmap 2>&1) in
  *ANSI_X3.4-1968* | *LC_ALL*) export LC_ALL=C.UTF-8 ;;
esac

# The JVM loads class archives and unpacked native libraries, which other users must not change.
umask o-w
