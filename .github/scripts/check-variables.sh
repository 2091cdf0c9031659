#!/usr/bin/env bash
# Checks the variables that are needed to assume a role, because the errors of AWS's action do not identify the wrong variable.
# ENVIRONMENT: the GitHub environment; VARIABLE: the name of the variable that holds ROLE_ARN;
# REGION and ACCOUNT: the environment's AWS_REGION and AWS_ACCOUNT_ID.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/refuse.sh"
: "${ENVIRONMENT:?}" "${VARIABLE:?}" "${ROLE_ARN:?}"

readonly example=123456789012 # the example account in the guide
problems=()
wrong() { # variable, what is wrong with it, value to set
  problems+=("The variable $1 of the environment '$ENVIRONMENT' $2. Set it: $(pasteable gh variable set "$1" --env "$ENVIRONMENT" --body "$3")")
}

if [ -z "${REGION:-}" ]; then
  wrong AWS_REGION "is missing. It must match the profile's DeployRegion" REGION
elif [[ ! $REGION =~ ^[a-z]+(-[a-z]+)+-[0-9]+$ ]]; then
  wrong AWS_REGION "is not a region name such as eu-central-1. It must match the profile's DeployRegion" REGION
fi

# explain-trust.sh reports a role that is not a valid ARN.
account=ACCOUNT
if [[ $ROLE_ARN =~ ^arn:aws[a-z-]*:iam::([0-9]{12}): ]]; then account=${BASH_REMATCH[1]}; fi
if [ -z "${ACCOUNT:-}" ]; then
  wrong AWS_ACCOUNT_ID 'is missing' "$account"
elif [ "$account" != ACCOUNT ] && [ "$ACCOUNT" != "$account" ]; then
  if [ "$ACCOUNT" = "$example" ]; then
    wrong AWS_ACCOUNT_ID "is $example, the guide's example" "$account"
  else
    problems+=("In the environment '$ENVIRONMENT', AWS_ACCOUNT_ID is not $account, the account of $VARIABLE. Correct the role, or set the account: $(pasteable gh variable set AWS_ACCOUNT_ID --env "$ENVIRONMENT" --body "$account")")
  fi
fi

refuse 'The environment is not set up' ${problems[@]+"${problems[@]}"}
