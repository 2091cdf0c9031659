#!/bin/bash
# Starts Kibana with the team's kibana.yml, the team's secrets (QUORUM_KEYSTORE_<setting>) and Quorum's own settings. The last two go into
# a file that only Kibana's user may read: kibana-docker would turn variables into arguments, which every process list shows.
set -euo pipefail
config=${KBN_PATH_CONF:-/usr/share/kibana/config}
umask 077

readonly key=xpack.encryptedSavedObjects.encryptionKey former=xpack.encryptedSavedObjects.keyRotation.decryptionOnlyKeys
declare -A secrets=(
  [xpack.security.encryptionKey]=$QUORUM_SESSION_KEY
  [xpack.reporting.encryptionKey]=$QUORUM_REPORTING_KEY
  [$key]=$QUORUM_SAVED_OBJECTS_KEY
)
declare -a dropped=()

# Kibana fills in ${NAME} even in a secret, but only once. So a secret's own dollar sign comes from a variable.
export QUORUM_DOLLAR='$'
quoted() {
  local text=${1//\\/\\\\}
  text=${text//\"/\\\"}
  text=${text//$'\r'/\\r}
  text=${text//$'\n'/\\n}
  printf '"%s"' "${text//\$\{/\$\{QUORUM_DOLLAR\}\{}"
}

# Bash cannot name a variable with a dot in it. A value of one line that was stored from a file ends with that file's newline.
while IFS= read -r -d '' pair; do
  name=${pair%%=*} value=${pair#*=}
  [[ $name == QUORUM_KEYSTORE_* ]] || continue
  line=${value%%[$'\r\n']*}
  [[ ${value#"$line"} == *[!$'\r\n']* ]] || value=$line
  secrets[${name#QUORUM_KEYSTORE_}]=$value
  dropped+=("--unset=$name")
done < <(env -0)

# Former keys are a JSON list, or one on each line. What Quorum's key has encrypted stays readable beside the team's key.
former_keys() {
  local given=${secrets[$former]:-} line
  if [[ $given == \[*\] ]]; then
    given=${given:1:-1}
    [[ $given != *[![:space:]]* ]] || printf '%s, ' "${given//[$'\r\n']/ }"
  else
    while IFS= read -r line; do [[ -z $line ]] || printf '%s, ' "$(quoted "$line")"; done <<<"${given//$'\r'/}"
  fi
  [[ ${secrets[$key]} == "$QUORUM_SAVED_OBJECTS_KEY" ]] || quoted "$QUORUM_SAVED_OBJECTS_KEY"
}

{
  printf 'server.host: "0.0.0.0"\nelasticsearch.hosts: %s\n' "$QUORUM_HOSTS"
  for name in "${!secrets[@]}"; do
    [[ $name == "$former" ]] || printf '%s: %s\n' "$name" "$(quoted "${secrets[$name]}")"
  done
  keys=$(former_keys)
  [[ -z $keys ]] || printf '%s: [%s]\n' "$former" "${keys%, }"
} >"$config/quorum.yml"

# Only a cluster without security, on the embedded AWS, has no token.
if [ -n "${QUORUM_TOKEN:-}" ]; then
  printf '%s\n' "$QUORUM_TLS_CA" >"$config/quorum-ca.crt"
  cat >>"$config/quorum.yml" <<END
elasticsearch.serviceAccountToken: "$QUORUM_TOKEN"
elasticsearch.ssl.certificateAuthorities: ["$config/quorum-ca.crt"]
END
fi

unset QUORUM_TOKEN QUORUM_SESSION_KEY QUORUM_REPORTING_KEY QUORUM_SAVED_OBJECTS_KEY
exec env "${dropped[@]}" tini -- "$@" --config "$config/kibana.yml" --config "$config/quorum.yml"
