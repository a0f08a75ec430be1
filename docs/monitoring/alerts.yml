# Alerts for nodes. critical: miners earn nothing, or soon will not. warning: can wait until the next
# morning. Each alert says what it means and what to do. Tests: alerts_test.yml.
groups:
  - name: shoal
    rules:
      # A pod of Kubernetes gets four more minutes to restart while another pod serves the miners.
      - alert: ShoalNodeDown
        expr: |
          up{job="shoal"} == 0
            unless (max_over_time(up{pod!=""}[4m]) == 1
              and on (job, namespace) (shoal_miners_served == 1 and up{pod!=""}))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} does not respond"
          description: "The node has stopped, hangs or is not reachable. Check its log and restart it."

      - alert: ShoalNoWork
        expr: shoal_miners_served == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} does not serve miners"
          description: "Miners use their backup pool. Run `shoal status` for the reason."

      - alert: ShoalNoDaemon
        expr: |
          shoal_daemons{state="ready"} == 0
            unless on (instance, job) shoal_borrowing{state="active"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has no working full node"
          description: "Miners are disconnected after a minute. Run `shoal daemons` for the reason."

      - alert: ShoalNoAuxDaemon
        expr: |
          max without (daemon) (shoal_aux_daemon_ready) == 0
            unless on (instance, job) shoal_aux_borrowing{state="active"} == 1
            or shoal_aux_borrowing{state="seeking"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} has no working full node of the auxiliary chain"
          description: "Miners lose their income from that chain. Run `shoal daemons` for the reason."

      - alert: ShoalDaemonTooOld
        expr: shoal_daemons_too_old > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A full node of {{ $labels.instance }} is too old"
          description: "The network may reject its blocks. Run `shoal daemons` for the version, and upgrade the full node."

      - alert: ShoalDaemonBehind
        expr: shoal_daemon_behind == 1 or shoal_aux_daemon_behind == 1
        labels: {severity: critical}
        annotations:
          summary: "A full node of {{ $labels.instance }} gets no new blocks"
          description: "Blocks on its templates pay nothing. Run `shoal status`, and check the full node's peers and log."

      - alert: ShoalDaemonDown
        expr: |
          shoal_daemon_ready == 0
            unless on (instance, job) (shoal_daemon_sync_height >= 0
              and on (instance, job) shoal_borrowing{state="active"} == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Full node {{ $labels.daemon }} of {{ $labels.instance }} supplies no work"
          description: "Run `shoal daemons` for the reason. Start the full node or remove it from the configuration."

      - alert: ShoalDaemonFailing
        expr: rate(shoal_daemon_failures_total[10m]) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Calls to full node {{ $labels.daemon }} of {{ $labels.instance }} fail"
          description: "The full node is overloaded or its connection is unreliable. Check its log and shoal's log."

      - alert: ShoalProxyDown
        expr: shoal_proxy_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The proxy of node {{ $labels.instance }} is down"
          description: "The node reaches no peer or fall-back pool. Start Tor or the other proxy; `shoal status` has the reason."

      - alert: ShoalNoPeers
        expr: sum by (instance, job) (shoal_peers) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has no peers"
          description: "The pool cannot credit the work of this node. Check the clock, the internet connection and the seeds."

      - alert: ShoalClockWrong
        expr: shoal_clock_ahead_seconds != 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The clock of node {{ $labels.instance }} is wrong"
          description: "The pool rejects part of the work of this node. Synchronise the clock by NTP."

      - alert: ShoalNotSynced
        expr: shoal_synced == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} is not synced with the pool"
          description: "The node is behind the pool and may serve no miners. Run `shoal chain` to see the progress, and check the connection to the peers."

      - alert: ShoalTipOld
        expr: shoal_chain_tip_age_seconds > 20 * shoal_chain_spacing_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No new link on node {{ $labels.instance }} for {{ $value | humanizeDuration }}"
          description: "The pool has stopped, or the node has lost contact with it. Compare the height with another node."

      - alert: ShoalDiskFull
        expr: shoal_store_health{state="disk_full"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The disk of node {{ $labels.instance }} is full"
          description: "Free disk space and keep the node running: unsaved data is in memory and is lost if the node stops."

      - alert: ShoalStoreUnhealthy
        expr: shoal_store_health{state="disk_error"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Disk writes of node {{ $labels.instance }} fail"
          description: "Check the node's log for the reason and keep the node running: unsaved data is lost if it stops."

      - alert: ShoalDiskSlow
        expr: |
          histogram_quantile(0.99,
            sum by (instance, job, le) (rate(shoal_store_commit_seconds_bucket[10m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of node {{ $labels.instance }} is slow"
          description: "One write in a hundred takes {{ $value | humanizeDuration }}, which delays answers to miners. Move the data directory to a faster disk."

      - alert: ShoalRejectsHigh
        expr: |
          sum by (instance, job) (rate(shoal_shares_total{verdict!="accepted"}[10m]))
            / sum by (instance, job) (rate(shoal_shares_total[10m])) > 0.05
          and sum by (instance, job) (increase(shoal_shares_total[10m])) > 20
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} rejects {{ $value | humanizePercentage }} of all shares"
          description: "See the verdicts on the dashboard. For stale shares check the miners' network, for others the device or its proxy."

      - alert: ShoalStaleJobs
        expr: shoal_work_behind_seconds > 5 or shoal_work_age_seconds > 90
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Miners of node {{ $labels.instance }} work on an outdated job"
          description: "The node has created no work for the newest block. Check its log and the full node."

      # Miners that have moved to another node are not gone.
      - alert: ShoalMinersGone
        expr: |
          shoal_sessions{state="authorized"} == 0
            and max_over_time(shoal_sessions{state="authorized"}[30m]) > 0
            unless on (instance) shoal:workers_mining_anywhere:count
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "All miners of node {{ $labels.instance }} have disconnected"
          description: "Check the network between miners and node, and whether the miners use their backup pool."

      - alert: ShoalLoopLag
        expr: |
          histogram_quantile(0.99,
            sum by (instance, job, le) (rate(shoal_loop_turn_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The event loop of node {{ $labels.instance }} is blocked for {{ $value | humanizeDuration }} at a time"
          description: "Miners and peers wait meanwhile. Reduce the load of the machine, or add memory if it swaps."

      - alert: ShoalAnswersSlow
        expr: |
          histogram_quantile(0.99,
            sum by (instance, job, le) (rate(shoal_submit_answer_seconds_bucket[10m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Miners of node {{ $labels.instance }} wait {{ $value | humanizeDuration }} for an answer"
          description: "The usual cause is a slow disk: see the write duration in the dashboard."

      - alert: ShoalNewBlockSlow
        expr: |
          histogram_quantile(0.9, sum by (instance, job, le) (
            rate(shoal_new_block_seconds_bucket{stage="last_notified"}[1h]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Miners of node {{ $labels.instance }} receive new blocks late"
          description: "The last miner gets new work after {{ $value | humanizeDuration }}; its work until then is lost. Check the load of the machine and the miners' network."

      - alert: ShoalBlockLost
        expr: |
          delta(shoal_blocks{fate=~"stale|rejected|unreachable"}[30m]) > 0
            or delta(shoal_aux_blocks{fate="rejected"}[30m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A block of node {{ $labels.instance }} was lost: {{ $labels.fate }}"
          description: "Run `shoal blocks` for the full node's reason."

      - alert: ShoalPoolBlockLost
        expr: |
          delta(shoal_blocks_lost{loss=~"rejected|undelivered|stale"}[30m]) > 0
            or delta(shoal_aux_blocks_lost{loss=~"rejected|undelivered|stale"}[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} reports a block that the pool lost by a fault: {{ $labels.loss }}"
          description: "Run `shoal blocks` for the cause and the finder."

      - alert: ShoalWorkRefused
        expr: shoal_self_check{state="stopped"} == 1 or shoal_aux_self_check{state="stopped"} == 1
        labels: {severity: critical}
        annotations:
          summary: "A full node refuses the blocks of {{ $labels.instance }}"
          description: "The node has stopped its own work for that coin. Run `shoal status` for the reason, and update shoal and the full node."

      - alert: ShoalTestBlockRefused
        expr: shoal_self_check{state="refused"} == 1 or shoal_aux_self_check{state="refused"} == 1
        labels: {severity: warning}
        annotations:
          summary: "A full node refused a test block of {{ $labels.instance }}"
          description: "Mining continues. Run `shoal status` for the miner or the full node at fault, and update it."

      - alert: ShoalNotificationsFail
        expr: shoal_notify_receivers_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A receiver of notifications of node {{ $labels.instance }} fails"
          description: "Run `shoal status` for the receiver and the reason. Its messages wait until it is repaired."

      - alert: ShoalFilesRunOut
        expr: process_open_fds{job="shoal"} / process_max_fds{job="shoal"} > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} is close to its limit of open files"
          description: "New connections will fail. Raise LimitNOFILE in the systemd unit."

      - alert: ShoalCertificateExpires
        expr: shoal_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The Stratum V2 certificate of node {{ $labels.instance }} expires within 14 days, or has expired"
          description: "Sign a new one with the offline authority key, and run `shoal certificate install`."

      - alert: ShoalRestarts
        expr: changes(process_start_time_seconds{job="shoal"}[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} restarts repeatedly"
          description: "Check the log of the node and the system log for the reason."

      # Every alert of the node itself, including kinds that a later release adds. The first line is
      # the whole rule. The others leave out an alert while a rule above reports the same cause.
      - alert: ShoalAlert
        expr: |
          shoal_alert{severity!="info",code!~"drained|stopping"}
            unless (shoal_alert{code=~"daemon|no_lender|network|paused|miner_unserved"}
              and on (instance, job) ALERTS{alertname="ShoalNoWork"})
            unless (shoal_alert{code=~"daemon|no_lender"}
              and on (instance, job) ALERTS{alertname="ShoalNoDaemon"})
            unless (shoal_alert{code="daemon",severity="warning"}
              and on (instance, job) ALERTS{alertname="ShoalDaemonDown"})
            unless (shoal_alert{code=~"aux_daemon|aux_no_lender"}
              and on (instance, job) ALERTS{alertname="ShoalNoAuxDaemon"})
            unless (shoal_alert{code=~"(aux_)?daemon_behind"}
              and on (instance, job) ALERTS{alertname="ShoalDaemonBehind"})
            unless (shoal_alert{code="daemon_version",severity="warning"}
              and on (instance, job) ALERTS{alertname="ShoalDaemonTooOld"})
            unless (shoal_alert{code="proxy"}
              and on (instance, job) ALERTS{alertname="ShoalProxyDown"})
            unless (shoal_alert{code="network",severity="warning"}
              and on (instance, job) ALERTS{alertname=~"ShoalNoPeers|ShoalNotSynced"})
            unless (shoal_alert{code="clock"}
              and on (instance, job) ALERTS{alertname="ShoalClockWrong"})
            unless (shoal_alert{code="disk"}
              and on (instance, job) ALERTS{alertname=~"ShoalDiskFull|ShoalStoreUnhealthy"})
            unless (shoal_alert{code=~"(aux_)?work_refused"}
              and on (instance, job) ALERTS{alertname="ShoalWorkRefused"})
            unless (shoal_alert{code=~"(aux_)?(daemon_refuses|share_refused)",severity="warning"}
              and on (instance, job) ALERTS{alertname="ShoalTestBlockRefused"})
            unless (shoal_alert{code="notify",severity="warning"}
              and on (instance, job) ALERTS{alertname="ShoalNotificationsFail"})
            unless (shoal_alert{code="certificate",severity="warning"}
              and on (instance, job) ALERTS{alertname="ShoalCertificateExpires"})
            unless (shoal_alert{code=~"(aux_)?block_(rejected|lost)"}
              and on (instance, job) count_over_time(ALERTS{alertname="ShoalBlockLost"}[1d]))
            unless (shoal_alert{code=~"(aux_)?block_lost",severity="warning"}
              and on (instance, job) count_over_time(ALERTS{alertname="ShoalPoolBlockLost"}[1d]))
        for: 5m
        labels:
          severity: '{{ if eq $labels.severity "loss" }}critical{{ else }}warning{{ end }}'
        annotations:
          summary: "Node {{ $labels.instance }} reports a {{ $labels.severity }}: {{ $labels.code }}"
          description: "Run `shoal status` for the cause and the remedy."

  # Needs the job shoal-workers of prometheus.yml. Each rule reads the results of those above it.
  - name: shoal-workers
    interval: 1m
    rules:
      # When each node last listed a worker. The rule carries its own result forward for a node that
      # does not answer, for the three days after which that node would call the worker inactive.
      - record: shoal:worker_listed:timestamp
        expr: |
          shoal_worker_state * time()
            or (shoal:worker_listed:timestamp > time() - 3 * 86400
              unless on (instance, job) up == 1)

      # One series for each worker, with its best state at any node. At a dead node it is away.
      # One that only logs in is silent.
      - record: shoal:worker_state:best
        expr: |
          group by (job, address, worker, state) (
            (shoal_worker_state{state="mining"} unless ignoring (state) shoal_worker_idle)
              or on (address, worker) (
                shoal_worker_state{state="low"} unless ignoring (state) shoal_worker_idle)
              or on (address, worker) label_replace(
                group by (job, address, worker) (shoal_worker_state{state=~"mining|low|silent"}),
                "state", "silent", "", "")
              or on (address, worker) label_replace(
                group by (job, address, worker) (shoal:worker_listed:timestamp{state!="inactive"}),
                "state", "away", "", "")
              or on (address, worker) shoal:worker_listed:timestamp)

      - record: shoal:workers_mining_anywhere:count
        expr: |
          count by (instance) (shoal:worker_listed:timestamp
            and on (address, worker) shoal:worker_state:best{state=~"mining|low"})

      # The labels of the node at which a worker last mined. They stay until it mines again, so that
      # its alert stays the same one while nodes fail and return.
      - record: shoal:worker_node:last
        expr: |
          topk by (address, worker) (1,
            group without (state) (shoal_worker_state{state=~"mining|low"}
              unless ignoring (state) shoal_worker_idle) * time()
              or on (address, worker) shoal:worker_node:last
              or on (address, worker) shoal_worker_last_share_timestamp_seconds > 0
              or on (address, worker) group without (state) (shoal:worker_listed:timestamp))
            and on (address, worker) shoal:worker_state:best

      # An idle backup connection has not stopped. Its last share is NaN, which differs from itself.
      - alert: ShoalWorkerStopped
        expr: |
          group without () (shoal:worker_node:last
            and on (address, worker) shoal:worker_state:best{state=~"away|silent"})
            unless on (instance, address, worker) (
              shoal_worker_last_share_timestamp_seconds != shoal_worker_last_share_timestamp_seconds
                unless on (address, worker) shoal_worker_last_share_timestamp_seconds > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Worker {{ $labels.worker }} has stopped mining"
          description: "Check the power and the network of the device, and whether it uses its backup pool. Address: {{ $labels.address }}"

      - alert: ShoalWorkersUnread
        expr: up{job="shoal-workers"} == 0 and on (instance) up{job="shoal"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot read the workers of node {{ $labels.instance }}"
          description: "Alerts about stopped workers are unreliable meanwhile. See the error on the Targets page of Prometheus; many workers need a longer scrape_timeout."
