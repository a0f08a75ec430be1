# Alertmanager for ../monitoring/alerts.yml. Replace the receiver by your own.
route:
  receiver: operator
  # An event that all nodes report, such as a lost block, makes one message.
  group_by: [alertname, code]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    # A power cut makes one message for each address, which lists its stopped workers.
    - matchers: ['alertname="ShoalWorkerStopped"']
      group_by: [alertname, address]
      # No reminder: a worker that is away becomes inactive after three days.
      repeat_interval: 4d

inhibit_rules:
  # The workers of a running node only seem to have stopped while Prometheus cannot read them.
  - source_matchers: ['alertname="ShoalWorkersUnread"']
    target_matchers: ['alertname="ShoalWorkerStopped"']

receivers:
  - name: operator
    webhook_configs:
      - url: http://127.0.0.1:5001/
