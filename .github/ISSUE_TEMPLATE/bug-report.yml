name: Bug report
description: Report incorrect behavior. Report a vulnerability privately instead, through the Security tab.
labels: [bug]
body:
  - type: textarea
    id: behavior
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands that you ran, their output and their exit codes.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Paste the output of `raftkvctl version`, and name your operating system and Java version.
      render: text
    validations:
      required: true
  - type: textarea
    id: diagnosis
    attributes:
      label: Diagnosis
      description: >-
        For a problem with a cluster, paste the output of `raftkvctl doctor` and `raftkvctl timeline`, or attach the file from
        `raftkvctl support bundle`. This issue is public, so read them first.
