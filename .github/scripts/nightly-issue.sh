#!/usr/bin/env bash
# Keeps one issue open for each thing that the nightly finds wrong: it is opened on the first night, gets a comment on each further one,
# and is closed on recovery. A night that does not know leaves it as it is.
# JOBS: the result and the outputs of the jobs smoke and restore, as JSON; RUN_URL; VISIBILITY of the repository; GH_TOKEN with issues: write.
set -euo pipefail
: "${JOBS:?}" "${RUN_URL:?}"

# Earlier releases had this one issue for both checks.
readonly both='The nightly checks fail'
readonly longest=20000 # GitHub takes 65536 characters in a body

output() { jq --raw-output --arg job "$1" --arg name "$2" '.[$job].outputs[$name] // ""' <<<"$JOBS"; }
ending() { jq --raw-output --arg job "$1" '.[$job].result' <<<"$JOBS"; }

# Indented, a text stays text: nothing in it mentions a person or ends the block.
as_code() { printf '%s\n' "${1:0:$longest}" | tr -d '\r' | sed 's/^/    /'; }

issues=$(gh issue list --state open --limit 1000 --json number,title)

# A title may end with the cluster's name in brackets. A job that fails before the build does not know that name.
number_of() { # title
  jq --raw-output --arg title "$1" \
    'map(select(.title == $title or (.title | startswith($title + " ("))))[0].number // empty' <<<"$issues"
}

close_issue() { # title, comment
  local number
  number=$(number_of "$1")
  [ -z "$number" ] || gh issue close "$number" --comment "$2: $RUN_URL"
}

report() { # title, cluster, what was found, what only a new issue says
  local number found=$3$'\n\n'$RUN_URL
  number=$(number_of "$1")
  if [ -n "$number" ]; then
    gh issue comment "$number" --body "$found"
  else
    gh issue create --title "$1${2:+ ($2)}" --body "$found"$'\n\n'"$4"
  fi
}

# Prints passed, failed, or unknown: the job had no role, or met a run that changes the cluster.
verdict_of() { # job
  if [[ ! $(output "$1" busy) =~ ^(false)?$ ]]; then echo unknown
  elif [ "$(ending "$1")" != success ]; then echo failed
  elif [ -z "$(output "$1" result)" ]; then echo unknown
  else echo passed
  fi
}

follow_check() { # job, what it is
  local title="The nightly $2 fails" cluster failure found
  case $(verdict_of "$1") in
    passed) close_issue "$title" "The $2 passes again" ;;
    failed)
      cluster=$(output "$1" cluster)
      failure=$(output "$1" failure)
      found="The $2${cluster:+ ($cluster)} ended with: $(ending "$1")."
      if [ -n "$failure" ]; then found=$found$'\n\n'$(as_code "$failure"); else found="$found The run's summary or log says why."; fi
      if [ -z "$(number_of "$title")" ] && [ -n "$(number_of "$both")" ]; then title=$both; fi
      report "$title" "$cluster" "$found" "\`./build.sh Docs runbooks\` has a runbook for each kind of incident.
This issue is closed by the first nightly in which this check passes."
      ;;
  esac
}

# An output of the smoke test has a finding, or a word that says that all is well. It is empty when nothing was read.
follow_output() { # output, its word for "all is well", title, comment that closes, what to do
  local found
  found=$(output smoke "$1")
  if [ "$found" = "$2" ]; then
    close_issue "$3" "$4"
  elif [ -n "$found" ]; then
    report "$3" "$(output smoke cluster)" "$(as_code "$found")" "$5"
  fi
}

# GitHub turns a public repository's schedules off after 60 idle days. Like all that ends, that is told in the last third.
follow_schedules() {
  local title='GitHub will soon turn the nightly and weekly runs off' idle_days=0
  if [ "${VISIBILITY:-}" = public ]; then idle_days=$((($(date +%s) - $(git log -1 --format=%ct)) / 86400)); fi
  if [ "$idle_days" -lt 40 ]; then
    close_issue "$title" 'The schedules stay on'
  else
    report "$title" '' "The last commit is $idle_days days old. In a public repository, GitHub turns schedules off after 60 idle days." \
      "Nothing would then renew the certificates, or warn before they expire. Merge any change, or make the repository private.
If the runs have stopped already, enable \`nightly\` and \`refresh\` again on the repository's Actions page."
  fi
}

follow_check smoke 'smoke test of prod'
follow_check restore 'restore drill of staging'
if [ "$(verdict_of smoke) $(verdict_of restore)" = 'passed passed' ]; then close_issue "$both" 'The nightly checks pass again'; fi

follow_output leavers none 'A removed person can still log in to prod' 'No removed person can log in any more' \
  "Approve the run of \`deploy.yml\` that waits for production's reviewers, or start one with \`only\` set to \`production\`.
This issue is closed by the first nightly that finds no such person."

follow_output room enough 'The disks of prod last less than 14 days' 'The disks have enough free space again' \
  "At the low watermark, nodes accept no new shard copies. Make the suggested change in \`.nuke/parameters.prod.json\` and deploy it, or delete old data.
This issue is closed by the first nightly that finds enough disk space."

follow_output drift none 'Something in prod was changed by hand' 'Prod is as it was deployed again' \
  "To keep a change, write it into \`cluster/\` before the next deployment. \`./build.sh Plan --profile prod\` shows the values.
This issue is closed by the first nightly that finds no such change."

follow_output retentions none 'A retention in prod does not do what its file says' 'The retentions do what their files say' \
  "Each line names a definition and its correction. Make it in \`cluster/\`, and deploy it.
This issue is closed by the first nightly that finds no such retention."

follow_output endings none 'Something in prod ends soon' 'Nothing is due any more' \
  "Each line shows an item that expires and how to renew it. \`./build.sh Docs expiry\` has the complete list.
This issue is closed by the first nightly that finds nothing due."

follow_schedules
