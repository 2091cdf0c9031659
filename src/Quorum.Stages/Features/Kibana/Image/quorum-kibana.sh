#!/bin/bash
# Starts Kibana with the team's kibana.yml and Quorum's own settings. These go into a file that only Kibana's user may read:
# kibana-docker would turn variables into arguments, which every process list shows.
set -euo pipefail
config=${KBN_PATH_CONF:-/usr/share/kibana/config}
umask 077

cat >"$config/quorum.yml" <<END
server.host: "0.0.0.0"
elasticsearch.hosts: $QUORUM_HOSTS
xpack.security.encryptionKey: "$QUORUM_SESSION_KEY"
xpack.reporting.encryptionKey: "$QUORUM_REPORTING_KEY"
xpack.encryptedSavedObjects.encryptionKey: "$QUORUM_SAVED_OBJECTS_KEY"
END

# Only a cluster without security, on the embedded AWS, has no token.
if [ -n "${QUORUM_TOKEN:-}" ]; then
  printf '%s\n' "$QUORUM_TLS_CA" >"$config/quorum-ca.crt"
  cat >>"$config/quorum.yml" <<END
elasticsearch.serviceAccountToken: "$QUORUM_TOKEN"
elasticsearch.ssl.certificateAuthorities: ["$config/quorum-ca.crt"]
END
fi

unset QUORUM_TOKEN QUORUM_SESSION_KEY QUORUM_REPORTING_KEY QUORUM_SAVED_OBJECTS_KEY
exec tini -- "$@" --config "$config/kibana.yml" --config "$config/quorum.yml"
