name: Something does not work
description: A run failed, or did something other than what it reported
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: run
    attributes:
      label: The command and what it printed
      description: Paste the command and all of its output. Passwords are already hidden; remove any names that you want to keep private.
      render: text
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Commit or release of Quorum, and the Elasticsearch version
    validations:
      required: true
  - type: dropdown
    id: where
    attributes:
      label: Where did it run?
      options:
        - The embedded AWS on my machine
        - AWS, from my machine
        - AWS, from GitHub Actions
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: artifacts/report.html
      description: Drop the file here if the run wrote one. It has each step with its time.
