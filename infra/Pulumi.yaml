name: quorum
runtime: dotnet
description: A highly available Elasticsearch cluster on Amazon ECS. For its keys, run ./build.sh Docs infrastructure
config:
  quorum:clusterName:
    description: Name of the Elasticsearch and of the ECS cluster, 2 to 24 lower-case letters, digits and single hyphens
    type: string
  quorum:region:
    description: AWS region, the same as aws:region
    type: string
  quorum:accountId:
    description: The 12 digits of the AWS account to deploy into
    type: string
