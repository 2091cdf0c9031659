#!/usr/bin/env bash
# Runs when the AWS role could not be assumed. Asks AWS once more and shows its own answer first. Where that is only "Not authorized", it also says which subject and ref the token has, and
# what the role's trust must name. Prints claims of the token, never the token, and never what AWS gives.
# ROLE_ARN, ROLE_SECONDS (3600 when not given), AWS_REGION; the runner's ACTIONS_ID_TOKEN_REQUEST_URL and ACTIONS_ID_TOKEN_REQUEST_TOKEN.
set -euo pipefail

say() { # title, text
  echo "::error title=$1::$2"
  printf '## ❌ %s\n\n%s\n' "$1" "$2" >>"${GITHUB_STEP_SUMMARY:-/dev/null}"
  exit 1
}

if [ -z "${ACTIONS_ID_TOKEN_REQUEST_URL:-}" ]; then
  say 'No OIDC token' "The job is not allowed to request an OIDC token: give the job 'permissions: id-token: write'. A workflow called from another repository inherits this permission from its caller."
fi
if [[ ! ${ROLE_ARN:-} =~ ^arn:aws[a-z-]*:iam::[0-9]{12}:role/.+ ]]; then
  say 'No role' "The role is '${ROLE_ARN:-}': set the variable of this environment to the stack's output, arn:aws:iam::<account>:role/<name> (./build.sh Docs getting-to-aws)."
fi

# Secrets by standard input: arguments are visible to every process.
token=$(curl --silent --show-error --fail --header @- "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=sts.amazonaws.com" \
  <<<"Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" | jq -r .value)
seconds=${ROLE_SECONDS:-3600}
sts=${AWS_ENDPOINT_URL_STS:-${AWS_ENDPOINT_URL:-https://sts${AWS_REGION:+.$AWS_REGION}.amazonaws.com}}
answer=$(printf %s "$token" | curl --silent --show-error "${sts%/}/" --data-urlencode WebIdentityToken@- --data-urlencode "RoleArn=$ROLE_ARN" \
  --data "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=explain-trust&DurationSeconds=$seconds")
message=$(sed -n 's:.*<Message>\(.*\)</Message>.*:\1:p' <<<"$answer")

payload=$(cut -d. -f2 <<<"$token" | tr '_-' '/+')
while [ $((${#payload} % 4)) -ne 0 ]; do payload="$payload="; done
claims=$(base64 -d <<<"$payload")

issuer=$(jq -r .iss <<<"$claims")
if [ -n "$message" ] && [ "$issuer" != https://token.actions.githubusercontent.com ]; then
  say "AWS refuses $ROLE_ARN" "AWS says: $message. The job's token comes from $issuer, but Quorum's roles trust only https://token.actions.githubusercontent.com. GitHub Enterprise Server and an enterprise's custom issuer do not work. Ask the enterprise's owner for the default issuer, or deploy from your own machine."
fi

case $message in
  '') say "$ROLE_ARN can be assumed now" "The first attempt to assume the role failed. Run the job again; a new role or OIDC provider takes a while to propagate." ;;
  *MaxSessionDuration*) say "AWS refuses $ROLE_ARN" "AWS says: $message The job asks for $seconds seconds. Run ./build.sh ProvisionInfra once with your own AWS credentials to set the role's maximum session duration." ;;
  'Not authorized'*) ;;
  *) say "AWS refuses $ROLE_ARN" "AWS says: $message. The account needs an OIDC provider for https://token.actions.githubusercontent.com with the audience sts.amazonaws.com (./build.sh Docs getting-to-aws)." ;;
esac

subject=$(jq -r .sub <<<"$claims")
name=$(jq -r .repository <<<"$claims")
ids=$(jq -r '"\(.repository_owner)@\(.repository_owner_id)/\(.repository | split("/")[1])@\(.repository_id)"' <<<"$claims")
rest=${subject#repo:*:}
if [[ $subject != "repo:$name:$rest" && $subject != "repo:$ids:$rest" || ! $rest =~ ^((environment|ref):[^:]+|pull_request)$ ]]; then
  say "AWS refuses $ROLE_ARN" "AWS says: $message. The job's subject is '$subject', which comes from a custom template of the organisation or the repository. Quorum's roles trust only GitHub's default subject. An administrator of the repository can restore it for all of the repository's workflows: gh api --method PUT repos/$name/actions/oidc/customization/sub -F use_default=true"
fi
case $subject in
  *@*) form='the immutable form' ;;
  *) form='the old form, by names only' ;;
esac

# AWS does not say which condition failed, and the job cannot read the trust policy. So name the ref first, which is the likelier cause.
ref=$(jq -r .ref <<<"$claims")
branch=''
if [[ $ROLE_ARN == *-deploy ]]; then
  branch="The deploy role trusts only the branch in the option gitHubBranch (main by default), and this job runs on '$ref'. "
  case $ref in
    refs/heads/*) branch+="If that is another branch, run the workflow on the trusted one. To trust this branch instead, set gitHubBranch=${ref#refs/heads/} in InfraOptions and apply it once with your own AWS credentials. " ;;
    *) say "AWS refuses $ROLE_ARN" "AWS says: $message. ${branch}A tag or a pull request never gets that role: run the workflow on the trusted branch." ;;
  esac
fi
say "AWS refuses $ROLE_ARN" "AWS says: $message. The role's trust policy does not allow this job. ${branch}The job's subject is '$subject' ($form). The trust policy must list the exact subject under token.actions.githubusercontent.com:sub: 'repo:$ids:$rest' (immutable; repositories created, renamed or moved since July 2026) or 'repo:$name:$rest' (old). To add both subjects and the repository id to the trust policy, set gitHubRepository=$ids in InfraOptions and apply it once with your own AWS credentials."
