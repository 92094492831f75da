# Pinned versions get no fixes by themselves.
version: 2
updates:
  - {package-ecosystem: github-actions, directories: [/, /.github/actions/tools], schedule: {interval: weekly}}
  - {package-ecosystem: docker, directory: /conf/docker, schedule: {interval: weekly}}
  - {package-ecosystem: maven, directory: /, schedule: {interval: weekly}}
