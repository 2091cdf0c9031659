#!/usr/bin/env bash
# One open issue while the nightly fails, one while the disks last under 14 days, and one while something of cluster/ is changed by hand:
# opened on the first night, a comment on each further one, closed on recovery.
# RESULT: success, or what failed; ROOM: enough, the forecast, or empty when it is not known;
# DRIFT: none, the changes, or empty when it is not known; RUN_URL; GH_TOKEN with issues: write.
set -euo pipefail

# Title, a new issue's body (empty when all is well), and the comment for an open one.
keep_issue() {
  local title=$1 body=$2 comment=$3 number
  number=$(gh issue list --state open --limit 200 --json number,title --jq "[.[] | select(.title == \"$title\")][0].number // empty")
  if [ -z "$body" ]; then
    if [ -n "$number" ]; then gh issue close "$number" --comment "$comment"; fi
  elif [ -n "$number" ]; then
    gh issue comment "$number" --body "$comment"
  else
    gh issue create --title "$title" --body "$body"
  fi
}

readonly failing='The nightly checks fail' filling='The disks of prod last less than 14 days'
readonly drifting='Something in prod was changed by hand'

if [ "$RESULT" = success ]; then
  keep_issue "$failing" '' "The nightly checks pass again: $RUN_URL"
else
  keep_issue "$failing" "The run ended with: $RESULT. $RUN_URL

Its summary names the checks that failed, what was seen, and the next command; \`./build.sh Docs runbooks\` has a page for each kind of bad day.
This issue is closed by the first nightly that passes." "Still ($RESULT): $RUN_URL"
fi

if [ "${ROOM:-}" = enough ]; then
  keep_issue "$filling" '' "The disks last long enough again: $RUN_URL"
elif [ -n "${ROOM:-}" ]; then
  forecast="\`\`\`
$ROOM
\`\`\`
$RUN_URL"
  keep_issue "$filling" "$forecast

At the low watermark, nodes take no new copies. Make the change in \`.nuke/parameters.prod.json\` and deploy it, or delete old data.
This issue is closed by the first nightly that finds enough room." "$forecast"
fi

if [ "${DRIFT:-}" = none ]; then
  keep_issue "$drifting" '' "Prod is as it was deployed again: $RUN_URL"
elif [ -n "${DRIFT:-}" ]; then
  changes="\`\`\`
$DRIFT
\`\`\`
$RUN_URL"
  keep_issue "$drifting" "$changes

To keep a change, write it into \`cluster/\` before the next deployment. \`./build.sh Plan --profile prod\` shows the values.
This issue is closed by the first nightly that finds no such change." "$changes"
fi
