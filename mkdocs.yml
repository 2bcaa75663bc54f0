# The docs as a site: `make docs` serves it, `make lint` builds it strictly. The built pages ask no other host for anything.

site_name: ddd-component
site_description: A DDD component behind a RabbitMQ command queue.
docs_dir: docs
site_dir: build/site
watch: [README.md, CHANGELOG.md] # tools/docs_hooks.py adds them to the site
use_directory_urls: false # so that the pages can be read from a folder, too

theme:
  name: material
  font: false # Material's default is fetched from Google
  features: [content.code.copy, navigation.footer, navigation.sections, navigation.top, search.highlight, toc.follow]
  icon:
    logo: material/message-processing-outline
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: material/weather-night, name: Dark }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: material/weather-sunny, name: Light }
extra: { generator: false }
extra_css: [site.css]

plugins:
  - search: { separator: '[\s\-_./:,]+' } # parts of names are found, too
  - mkdocstrings:
      handlers:
        python:
          paths: [.]
          options:
            filters: ["!.*"] # a member is shown, and so is public, only if its page lists it in `members`
            inherited_members: true # lets `members` name an inherited one
            preload_modules: [domain, schemas, persistence, worker]
            show_root_heading: true
            show_source: false
            show_signature_annotations: true
            separate_signature: true
            group_by_category: false # keeps the order of `members`
            docstring_section_style: list
hooks: [tools/docs_hooks.py]
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - tables
  - toc: { permalink: true }

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Start here: README.md
  - Concepts: explanation/concepts.md
  - Tutorial:
      - Your first project: tutorial/first-project.md
      - Run the project on your servers: tutorial/run-the-project.md
  - Essentials:
      - Aggregates and handlers: reference/aggregates.md
      - Fields and columns: reference/fields.md
      - Change a second aggregate: how-to/second-aggregate.md
      - Deadlines and follow-ups: reference/follow-ups.md
      - Tasks: reference/tasks.md
      - Queries: reference/queries.md
      - Testing: reference/testing.md
      - Change a class that has data: how-to/change-a-class.md
      - Deploy: how-to/deploy.md
  - All pages: index.md
  - How-to guides:
      - Existing code:
          - Replace a hand-written consumer: how-to/adopt.md
          - Turn a callback into a handler: how-to/callback-to-handler.md
          - Begin without an aggregate: how-to/application-service.md
          - Use it with FastAPI: how-to/fastapi.md
          - Use it with Django: how-to/django.md
      - Modelling:
          - Change two aggregates in one command: how-to/two-aggregates.md
          - Keep a projection: how-to/projection.md
      - Other systems:
          - Call an HTTP API: how-to/http-call.md
          - React to a foreign event: how-to/foreign-event.md
          - Send commands from another system: how-to/send-from-other-libraries.md
      - Development:
          - Add a setting: how-to/own-settings.md
          - Add logs, metrics and error reports: how-to/log-and-report-errors.md
          - Test every order of events: how-to/every-order.md
          - Debug a handler: how-to/debug-a-handler.md
          - Change a message: how-to/change-a-message.md
      - Production:
          - Use hosted servers: how-to/hosted-servers.md
          - Size a deployment: how-to/sizing.md
          - Scale beyond one consumer: how-to/shards.md
          - Upgrade: how-to/upgrade.md
          - Back up and restore: how-to/backup-and-restore.md
          - Prepare for a database failover: how-to/database-failover.md
      - Incidents:
          - Respond to an alert: how-to/runbooks.md
          - Repair dead letters: how-to/dead-letters.md
          - Replace a queue: how-to/replace-a-queue.md
  - Reference:
      - Glossary: reference/glossary.md
      - Python API:
          - Overview: reference/api.md
          - domain: reference/api/domain.md
          - worker: reference/api/worker.md
          - worker.testing: reference/api/testing.md
          - worker.api: reference/api/operations.md
          - schemas: reference/api/schemas.md
          - persistence: reference/api/persistence.md
      - Building blocks:
          - Reactions: reference/reactions.md
          - Listeners: reference/listeners.md
          - Schedules: reference/schedules.md
          - Subscriptions: reference/subscriptions.md
          - Publications: reference/publications.md
          - Client: reference/client.md
          - Sending in a transaction: reference/incoming-commands.md
      - Messages:
          - Wire format: reference/wire-format.md
          - Message catalogue: reference/catalog.md
      - Processes and settings:
          - Processes: reference/processes.md
          - Settings: reference/settings.md
          - Command line: reference/command-line.md
          - Security: reference/security.md
      - Stored data:
          - Waiting commands: reference/waiting-commands.md
          - History and missed events: reference/history.md
          - Retention: reference/retention.md
          - After a restore: reference/restore.md
      - Monitoring:
          - Console: reference/console.md
          - Access to the console: reference/console-access.md
          - Console API: reference/console-api.md
          - Doctor: reference/doctor.md
          - Metrics: reference/metrics.md
          - Logs: reference/logs.md
          - Traces: reference/traces.md
      - Versions:
          - Supported systems: reference/server-versions.md
          - Stability: reference/stability.md
          - Between two releases: reference/two-releases.md
  - Explanation:
      - Promises: explanation/promises.md
      - Reliability: explanation/reliability.md
  - Changelog: CHANGELOG.md
