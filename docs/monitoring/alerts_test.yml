# Unit tests of alerts.yml: `promtool test rules alerts_test.yml`. Each alert fires only after its
# condition has lasted long enough.
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: a node that does not answer
    interval: 1m
    input_series:
      - series: 'up{instance="a:1",job="shoal"}'
        values: 1x5 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNodeDown",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNodeDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: a pod gets five minutes to restart, and another node does not
    interval: 1m
    input_series:
      - series: 'up{instance="restarted",job="shoal",pod="a-0"}'
        values: 1x5 0x2 1x5
      - series: 'up{instance="dead",job="shoal",pod="a-1"}'
        values: 1x5 0x10
      - series: 'up{instance="machine",job="shoal"}'
        values: 1x5 0x10
      - series: 'up{instance="serving",job="shoal",pod="a-2"}'
        values: 1x15
      - series: 'shoal_miners_served{instance="serving",job="shoal",pod="a-2"}'
        values: 1x15
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShoalNodeDown",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{labels: '{instance="machine"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="ShoalNodeDown",alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{instance="machine"}', value: 1}
          - {labels: '{instance="dead"}', value: 1}

  - name: a pod gets no time if no other pod of its namespace serves miners
    interval: 1m
    input_series:
      - series: 'up{instance="dead",job="shoal",pod="a-0"}'
        values: 1x5 0x10
      - series: 'up{instance="unready",job="shoal",pod="a-1"}'
        values: 1x15
      - series: 'shoal_miners_served{instance="unready",job="shoal",pod="a-1"}'
        values: 0x15
      - series: 'up{instance="machine",job="shoal"}'
        values: 1x15
      - series: 'shoal_miners_served{instance="machine",job="shoal"}'
        values: 1x15
      - series: 'up{instance="other",job="shoal",namespace="b",pod="b-0"}'
        values: 1x15
      - series: 'shoal_miners_served{instance="other",job="shoal",namespace="b",pod="b-0"}'
        values: 1x15
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNodeDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]

  - name: any alert of the node, unless it is calm or intended
    interval: 1m
    input_series:
      - series: 'shoal_alert{instance="a:1",job="shoal",code="miners_refused",severity="loss"}'
        values: 1x10 stale
      - series: 'shoal_alert{instance="a:1",job="shoal",code="later_kind",severity="warning"}'
        values: 1x10 stale
      - series: 'shoal_alert{instance="a:1",job="shoal",code="aux_borrowing",severity="info"}'
        values: 1x20
      - series: 'shoal_alert{instance="a:1",job="shoal",code="drained",severity="warning"}'
        values: 1x20
    promql_expr_test:
      - expr: count by (instance, code, severity) (ALERTS{alertname="ShoalAlert",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance, code, severity) (ALERTS{alertname="ShoalAlert",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{instance="a:1",code="miners_refused",severity="critical"}', value: 1}
          - {labels: '{instance="a:1",code="later_kind",severity="warning"}', value: 1}
      - expr: count by (instance, code, severity) (ALERTS{alertname="ShoalAlert",alertstate="firing"})
        eval_time: 12m
        exp_samples: []

  - name: a cause with its own rule has one alarm, but no warning hides a loss
    interval: 1m
    input_series:
      - series: 'shoal_alert{instance="a:1",job="shoal",code="clock",severity="loss"}'
        values: 1x60
      - series: 'shoal_alert{instance="a:1",job="shoal",code="work_wasted",severity="loss"}'
        values: 1x60
      - series: 'shoal_clock_ahead_seconds{instance="a:1",job="shoal"}'
        values: 900x60
      - series: 'shoal_alert{instance="a:1",job="shoal",code="block_rejected",severity="loss"}'
        values: _ 1x60
      - series: 'shoal_blocks{instance="a:1",job="shoal",fate="rejected"}'
        values: 0 1x60
      - series: 'shoal_alert{instance="b:1",job="shoal",code="clock",severity="warning"}'
        values: 1x60
      - series: 'shoal_alert{instance="b:1",job="shoal",code="daemon",severity="loss"}'
        values: 1x60
      - series: 'shoal_daemon_ready{instance="b:1",job="shoal",daemon="1"}'
        values: 0x60
    promql_expr_test:
      - expr: count by (instance, code, severity) (ALERTS{alertname="ShoalAlert",alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{instance="a:1",code="work_wasted",severity="critical"}', value: 1}
          - {labels: '{instance="b:1",code="clock",severity="warning"}', value: 1}
          - {labels: '{instance="b:1",code="daemon",severity="critical"}', value: 1}

  - name: no work for miners
    interval: 1m
    input_series:
      - series: 'shoal_miners_served{instance="a:1",job="shoal"}'
        values: 1x5 0x10 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNoWork",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNoWork",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="ShoalNoWork",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: no daemon that works
    interval: 1m
    input_series:
      - series: 'shoal_daemons{state="ready",instance="a:1",job="shoal"}'
        values: 1x5 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNoDaemon",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNoDaemon",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]

  - name: a borrower whose daemon syncs, until it loses its lenders
    interval: 1m
    input_series:
      - series: 'shoal_daemons{state="ready",instance="a:1",job="shoal"}'
        values: 0x15
      - series: 'shoal_daemon_ready{daemon="1",instance="a:1",job="shoal"}'
        values: 0x15
      - series: 'shoal_daemon_sync_height{instance="a:1",job="shoal"}'
        values: 0+1000x15
      - series: 'shoal_borrowing{state="active",instance="a:1",job="shoal"}'
        values: 1x5 0x10
      - series: 'shoal_aux_borrowing{state="seeking",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"Shoal.*Daemon.*"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname=~"Shoal.*Daemon.*",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 3}]

  - name: both auxiliary daemons down
    interval: 1m
    input_series:
      - series: 'shoal_aux_daemon_ready{daemon="1",instance="a:1",job="shoal"}'
        values: 0x15
      - series: 'shoal_aux_daemon_ready{daemon="2",instance="a:1",job="shoal"}'
        values: 1x5 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNoAuxDaemon",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNoAuxDaemon",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]

  - name: a daemon that is too old
    interval: 1m
    input_series:
      - series: 'shoal_daemons_too_old{instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDaemonTooOld",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDaemonTooOld",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]

  - name: one of two daemons down
    interval: 1m
    input_series:
      - series: 'shoal_daemon_ready{daemon="1",instance="a:1",job="shoal"}'
        values: 1x20
      - series: 'shoal_daemon_ready{daemon="2",instance="a:1",job="shoal"}'
        values: 1x5 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDaemonDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDaemonDown",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]

  - name: a daemon that fails now and then is fine, one that fails often is not
    interval: 1m
    input_series:
      - series: 'shoal_daemon_failures_total{daemon="1",instance="a:1",job="shoal"}'
        values: 0+1x60
      - series: 'shoal_daemon_failures_total{daemon="2",instance="a:1",job="shoal"}'
        values: 0+6x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDaemonFailing",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDaemonFailing",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{value: 1}]

  - name: proxy down, beside a node without one
    interval: 1m
    input_series:
      - series: 'shoal_proxy_up{instance="a:1",job="shoal"}'
        values: 1x5 0x25
      - series: 'shoal_proxy_up{instance="b:1",job="shoal"}'
        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalProxyDown",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalProxyDown",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]

  - name: no peers, neither inbound nor outbound
    interval: 1m
    input_series:
      - series: 'shoal_peers{direction="inbound",instance="a:1",job="shoal"}'
        values: 0x30
      - series: 'shoal_peers{direction="outbound",instance="a:1",job="shoal"}'
        values: 1x5 0x25
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNoPeers",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNoPeers",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 1}]

  - name: clock behind the others'
    interval: 1m
    input_series:
      - series: 'shoal_clock_ahead_seconds{instance="a:1",job="shoal"}'
        values: 0x5 -600x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalClockWrong",alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalClockWrong",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]

  - name: not synced
    interval: 1m
    input_series:
      - series: 'shoal_synced{instance="a:1",job="shoal"}'
        values: 1x2 0x30
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNotSynced",alertstate="firing"})
        eval_time: 17m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNotSynced",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{value: 1}]

  - name: no link for twenty times the spacing, which is 30 s
    interval: 1m
    input_series:
      - series: 'shoal_chain_tip_age_seconds{instance="a:1",job="shoal"}'
        values: 0+60x60
      - series: 'shoal_chain_spacing_seconds{instance="a:1",job="shoal"}'
        values: 30x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalTipOld",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalTipOld",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]

  - name: the disk is full
    interval: 1m
    input_series:
      - series: 'shoal_store_health{state="disk_full",instance="a:1",job="shoal"}'
        values: 0x5 1x10
      - series: 'shoal_store_health{state="disk_error",instance="a:1",job="shoal"}'
        values: 0x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDiskFull",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDiskFull",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]

  - name: the disk fails
    interval: 1m
    input_series:
      - series: 'shoal_store_health{state="disk_full",instance="a:1",job="shoal"}'
        values: 0x20
      - series: 'shoal_store_health{state="disk_error",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalStoreUnhealthy",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalStoreUnhealthy",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]

  - name: writes of up to a second
    interval: 1m
    input_series:
      - series: 'shoal_store_commit_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDiskSlow",alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDiskSlow",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]

  - name: writes of up to a quarter of a second are fine
    interval: 1m
    input_series:
      - series: 'shoal_store_commit_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDiskSlow",alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: a tenth of the shares is rejected
    interval: 1m
    input_series:
      - series: 'shoal_shares_total{verdict="accepted",instance="a:1",job="shoal"}'
        values: 0+90x60
      - series: 'shoal_shares_total{verdict="stale",instance="a:1",job="shoal"}'
        values: 0+4x60
      - series: 'shoal_shares_total{verdict="low_difficulty",instance="a:1",job="shoal"}'
        values: 0+6x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalRejectsHigh",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalRejectsHigh",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]

  - name: one bad share of three says nothing
    interval: 1m
    input_series:
      - series: 'shoal_shares_total{verdict="accepted",instance="a:1",job="shoal"}'
        values: 0x10 2x60
      - series: 'shoal_shares_total{verdict="stale",instance="a:1",job="shoal"}'
        values: 0x10 1x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalRejectsHigh",alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalRejectsHigh",alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: a new block without work
    interval: 1m
    input_series:
      - series: 'shoal_work_behind_seconds{instance="a:1",job="shoal"}'
        values: 0x5 60+60x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalStaleJobs",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalStaleJobs",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: work that is not renewed
    interval: 1m
    input_series:
      - series: 'shoal_work_age_seconds{instance="a:1",job="shoal"}'
        values: 20x5 80+60x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalStaleJobs",alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalStaleJobs",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]

  - name: no work at all is another alert
    interval: 1m
    input_series:
      - series: 'shoal_work_age_seconds{instance="a:1",job="shoal"}'
        values: 20x5 NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
      - series: 'shoal_work_behind_seconds{instance="a:1",job="shoal"}'
        values: 0x30
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalStaleJobs",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: all miners leave
    interval: 1m
    input_series:
      - series: 'shoal_sessions{state="authorized",instance="a:1",job="shoal"}'
        values: 3x10 0x50
      - series: 'shoal_sessions{state="connected",instance="a:1",job="shoal"}'
        values: 3x10 1x50
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalMinersGone",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalMinersGone",alertstate="firing"})
        eval_time: 18m
        exp_samples: [{value: 1}]

  - name: a node that never had miners
    interval: 1m
    input_series:
      - series: 'shoal_sessions{state="authorized",instance="a:1",job="shoal"}'
        values: 0x60
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalMinersGone",alertstate="firing"})
        eval_time: 50m
        exp_samples: []

  - name: turns of a quarter of a second
    interval: 1m
    input_series:
      - series: 'shoal_loop_turn_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalLoopLag",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalLoopLag",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]

  - name: turns of up to 50 ms are fine
    interval: 1m
    input_series:
      - series: 'shoal_loop_turn_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalLoopLag",alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: answers after a second
    interval: 1m
    input_series:
      - series: 'shoal_submit_answer_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_submit_answer_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalAnswersSlow",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalAnswersSlow",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]

  - name: the last miner hears of a block late, the first one soon
    interval: 1m
    input_series:
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.05",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.25",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.5",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="1",instance="a:1",job="shoal"}'
        values: 0+0x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="first_notified",le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalNewBlockSlow",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalNewBlockSlow",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]

  - name: a block that a daemon rejects, after one of long ago
    interval: 1m
    input_series:
      - series: 'shoal_blocks{fate="rejected",instance="a:1",job="shoal"}'
        values: 1x40 2x60
      - series: 'shoal_blocks{fate="accepted",instance="a:1",job="shoal"}'
        values: 3+1x100
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalBlockLost",alertstate="firing"})
        eval_time: 39m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalBlockLost",alertstate="firing"})
        eval_time: 45m
        exp_samples: [{value: 1}]

  - name: a rejected block of the auxiliary chain
    interval: 1m
    input_series:
      - series: 'shoal_aux_blocks{fate="rejected",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalBlockLost",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalBlockLost",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: the pool loses races, and then a block by a fault
    interval: 1m
    input_series:
      - series: 'shoal_blocks_lost{loss="race",instance="a:1",job="shoal"}'
        values: 0+1x15
      - series: 'shoal_aux_blocks_lost{loss="stale",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalPoolBlockLost",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalPoolBlockLost",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: daemons of two nodes get no new blocks
    interval: 1m
    input_series:
      - series: 'shoal_daemon_behind{instance="a:1",job="shoal"}'
        values: 0x5 1x10
      - series: 'shoal_aux_daemon_behind{instance="b:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalDaemonBehind",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalDaemonBehind",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 2}]

  - name: the self-check stops the own work
    interval: 1m
    input_series:
      - series: 'shoal_self_check{state="stopped",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalWorkRefused",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalWorkRefused",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: the self-check refuses a miner's auxiliary block
    interval: 1m
    input_series:
      - series: 'shoal_aux_self_check{state="refused",instance="a:1",job="shoal"}'
        values: 0x5 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalTestBlockRefused",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalTestBlockRefused",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{value: 1}]

  - name: files run out
    interval: 1m
    input_series:
      - series: 'process_open_fds{instance="a:1",job="shoal"}'
        values: 100x5 950x20
      - series: 'process_max_fds{instance="a:1",job="shoal"}'
        values: 1000x30
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalFilesRunOut",alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalFilesRunOut",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 1}]

  - name: five starts in an hour
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{instance="a:1",job="shoal"}'
        values: 1000x5 1300x5 1600x5 1900x5 2200x100
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalRestarts",alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="ShoalRestarts",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="ShoalRestarts",alertstate="firing"})
        eval_time: 90m
        exp_samples: []

  - name: nothing fires at a healthy node, with a restart and an old block that was rejected
    interval: 1m
    input_series:
      - series: 'up{instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_miners_served{instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_daemons{state="ready",instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_daemons{state="down",instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_daemon_ready{daemon="1",instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_daemon_failures_total{daemon="1",instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_peers{direction="inbound",instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_peers{direction="outbound",instance="a:1",job="shoal"}'
        values: 8x120
      - series: 'shoal_clock_ahead_seconds{instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_synced{instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_chain_tip_age_seconds{instance="a:1",job="shoal"}'
        values: 0 100 200 300 400 500 590 0 0 60x110
      - series: 'shoal_chain_spacing_seconds{instance="a:1",job="shoal"}'
        values: 30x120
      - series: 'shoal_store_health{state="healthy",instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_store_health{state="disk_full",instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_store_health{state="disk_error",instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_shares_total{verdict="accepted",instance="a:1",job="shoal"}'
        values: 0+100x120
      - series: 'shoal_shares_total{verdict="stale",instance="a:1",job="shoal"}'
        values: 0+2x120
      - series: 'shoal_work_behind_seconds{instance="a:1",job="shoal"}'
        values: 0x120
      - series: 'shoal_work_age_seconds{instance="a:1",job="shoal"}'
        values: 29x120
      - series: 'shoal_sessions{state="authorized",instance="a:1",job="shoal"}'
        values: 3x120
      - series: 'shoal_blocks{fate="rejected",instance="a:1",job="shoal"}'
        values: 1x120
      - series: 'shoal_blocks{fate="accepted",instance="a:1",job="shoal"}'
        values: 0+1x120
      - series: 'process_open_fds{instance="a:1",job="shoal"}'
        values: 100x120
      - series: 'process_max_fds{instance="a:1",job="shoal"}'
        values: 1000x120
      - series: 'process_start_time_seconds{instance="a:1",job="shoal"}'
        values: 1000x30 2000x90
      - series: 'shoal_store_commit_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_store_commit_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_loop_turn_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_submit_answer_seconds_bucket{le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.05",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.25",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="0.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="1",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="2.5",instance="a:1",job="shoal"}'
        values: 0+100x180
      - series: 'shoal_new_block_seconds_bucket{stage="last_notified",le="+Inf",instance="a:1",job="shoal"}'
        values: 0+100x180
    promql_expr_test:
      - expr: ALERTS
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS
        eval_time: 31m
        exp_samples: []
      - expr: ALERTS
        eval_time: 75m
        exp_samples: []
      - expr: ALERTS
        eval_time: 2h
        exp_samples: []

  - name: an alert names the node and the value
    interval: 1m
    input_series:
      - series: 'shoal_daemon_ready{daemon="2",instance="a:1",job="shoal"}'
        values: 0x20
      - series: 'shoal_chain_tip_age_seconds{instance="a:1",job="shoal"}'
        values: 3600x20
      - series: 'shoal_chain_spacing_seconds{instance="a:1",job="shoal"}'
        values: 30x20
    alert_rule_test:
      - eval_time: 10m
        alertname: ShoalDaemonDown
        exp_alerts:
          - exp_labels: {severity: warning, daemon: "2", instance: "a:1", job: shoal}
            exp_annotations:
              summary: "Full node 2 of a:1 supplies no work"
              description: "Run `shoal daemons` for the reason. Start the full node or remove it from the configuration."
      - eval_time: 10m
        alertname: ShoalTipOld
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:1", job: shoal}
            exp_annotations:
              summary: "No new link on node a:1 for 1h 0m 0s"
              description: "The pool has stopped, or the node has lost contact with it. Compare the height with another node."

  - name: a receiver of notifications that fails for a moment, and one that keeps failing
    interval: 1m
    input_series:
      - series: 'shoal_notify_receivers_failing{instance="a:1",job="shoal"}'
        values: 0 1x10
      - series: 'shoal_notify_receivers_failing{instance="b:1",job="shoal"}'
        values: 0x7 1x3
    alert_rule_test:
      - eval_time: 10m
        alertname: ShoalNotificationsFail
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:1", job: shoal}
            exp_annotations:
              summary: "A receiver of notifications of node a:1 fails"
              description: "Run `shoal status` for the receiver and the reason. Its messages wait until it is repaired."

  - name: a certificate with 13 days left, one with 15, and a node that signs its own
    interval: 1m
    input_series:
      - series: 'shoal_certificate_expiry_timestamp_seconds{instance="a:1",job="shoal"}'
        values: 1123200x5
      - series: 'shoal_certificate_expiry_timestamp_seconds{instance="b:1",job="shoal"}'
        values: 1296000x5
      - series: 'shoal_certificate_expiry_timestamp_seconds{instance="c:1",job="shoal"}'
        values: NaN NaN NaN NaN NaN NaN
    alert_rule_test:
      - eval_time: 5m
        alertname: ShoalCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:1", job: shoal}
            exp_annotations:
              summary: "The Stratum V2 certificate of node a:1 expires within 14 days, or has expired"
              description: "Sign a new one with the offline authority key, and run `shoal certificate install`."

  - name: a worker that stops, one that moves to another node, and one that mines
    interval: 1m
    input_series:
      - series: 'shoal_worker_state{instance="a:1",address="x",worker="stops",state="mining"}'
        values: 1x5 stale
      - series: 'shoal_worker_state{instance="a:1",address="x",worker="stops",state="silent"}'
        values: _x5 1x5 stale
      - series: 'shoal_worker_state{instance="a:1",address="x",worker="stops",state="away"}'
        values: _x11 1x20
      - series: 'shoal_worker_state{instance="a:1",address="x",worker="moves",state="away"}'
        values: 1x40
      - series: 'shoal_worker_state{instance="b:1",address="x",worker="moves",state="mining"}'
        values: 1x40
      - series: 'shoal_worker_state{instance="a:1",address="x",worker="mines",state="mining"}'
        values: 1x40
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 18m
        exp_samples: [{labels: '{worker="stops"}', value: 1}]

  - name: a stopped worker that two nodes list has one unbroken alert while both restart
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="shoal-workers"}'
        values: 1x14 0x2 1x20
      - series: 'up{instance="b",job="shoal-workers"}'
        values: 1x15 0x2 1x20
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="stops",state="away"}'
        values: 1x14 stale _x2 1x20
      - series: 'shoal_worker_state{instance="b",job="shoal-workers",address="x",worker="stops",state="silent"}'
        values: 1x15 stale
      - series: 'shoal_worker_state{instance="b",job="shoal-workers",address="x",worker="stops",state="away"}'
        values: _x19 1x20
    promql_expr_test:
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{worker="stops"}', value: 1}
      - expr: sum by (worker) (count_over_time(ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"}[1h]))
        eval_time: 29m
        exp_samples:
          - {labels: '{worker="stops"}', value: 20}

  - name: the alert has all labels of the worker's last node, and keeps them when that node dies
    interval: 1m
    input_series:
      - series: 'shoal_worker_state{instance="a",hall="1",address="x",worker="moved",state="mining"}'
        values: 1x1 stale
      - series: 'shoal_worker_state{instance="a",hall="1",address="x",worker="moved",state="away"}'
        values: _x2 1x30
      - series: 'shoal_worker_state{instance="b",hall="2",address="x",worker="moved",state="mining"}'
        values: _x2 1x2 stale
      - series: 'shoal_worker_state{instance="a",hall="1",address="x",worker="early",state="away"}'
        values: 1x30
      - series: 'shoal_worker_state{instance="b",hall="2",address="x",worker="early",state="away"}'
        values: 1x4 stale
      - series: 'shoal_worker_last_share_timestamp_seconds{instance="a",hall="1",address="x",worker="early"}'
        values: 5x30
      - series: 'shoal_worker_last_share_timestamp_seconds{instance="b",hall="2",address="x",worker="early"}'
        values: 9x4 stale
    promql_expr_test:
      - expr: count by (instance, hall, worker) (count_over_time(ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"}[1h]))
        eval_time: 29m
        exp_samples:
          - {labels: '{instance="b",hall="2",worker="moved"}', value: 1}
          - {labels: '{instance="b",hall="2",worker="early"}', value: 1}

  - name: of the workers of a node that is dead or no longer a target, those that do not move are reported
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="shoal-workers"}'
        values: 1x4 0x40
      - series: 'up{instance="b",job="shoal-workers"}'
        values: 1x45
      - series: 'up{instance="c",job="shoal-workers"}'
        values: 1x4 stale
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="stops",state="mining"}'
        values: 1x4 stale
      - series: 'shoal_worker_state{instance="c",job="shoal-workers",address="x",worker="lost",state="mining"}'
        values: 1x4 stale
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="moves",state="mining"}'
        values: 1x4 stale
      - series: 'shoal_worker_state{instance="b",job="shoal-workers",address="x",worker="moves",state="low"}'
        values: _x7 1x40
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="old",state="inactive"}'
        values: 1x4 stale
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="removed",state="away"}'
        values: 1x2 stale
    promql_expr_test:
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{worker="stops"}', value: 1}
          - {labels: '{worker="lost"}', value: 1}
      - expr: count by (state) (shoal:worker_state:best)
        eval_time: 40m
        exp_samples:
          - {labels: '{state="away"}', value: 2}
          - {labels: '{state="low"}', value: 1}
          - {labels: '{state="inactive"}', value: 1}

  - name: the alert ends when the worker is removed or inactive, or its node is dead for three days
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="shoal-workers"}'
        values: 1x20
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="removed",state="away"}'
        values: 1x14 stale
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="old",state="away"}'
        values: 1x14 stale
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="old",state="inactive"}'
        values: _x15 1x5
      - series: 'shoal:worker_listed:timestamp{instance="b",job="shoal-workers",address="x",worker="lost",state="mining"}'
        values: "-258300" # 15 minutes less than three days ago
    promql_expr_test:
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{worker="removed"}', value: 1}
          - {labels: '{worker="old"}', value: 1}
          - {labels: '{worker="lost"}', value: 1}
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 16m
        exp_samples: []

  - name: miners that have moved to another node are not gone
    interval: 1m
    input_series:
      - series: 'shoal_sessions{instance="a",job="shoal",state="authorized"}'
        values: 1 0x10
      - series: 'shoal_sessions{instance="b",job="shoal",state="authorized"}'
        values: 1 0x10
      - series: 'shoal_worker_state{instance="a",job="shoal-workers",address="x",worker="moves",state="away"}'
        values: 1x10
      - series: 'shoal_worker_state{instance="c",job="shoal-workers",address="x",worker="moves",state="mining"}'
        values: 1x10
      - series: 'shoal_worker_state{instance="b",job="shoal-workers",address="x",worker="stops",state="away"}'
        values: 1x10
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShoalMinersGone",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{instance="b"}', value: 1}

  - name: a running node whose workers cannot be read, and a dead one
    interval: 1m
    input_series:
      - series: 'up{instance="a",job="shoal-workers"}'
        values: 0x10
      - series: 'up{instance="a",job="shoal"}'
        values: 1x10
      - series: 'up{instance="b",job="shoal-workers"}'
        values: 0x10
      - series: 'up{instance="b",job="shoal"}'
        values: 0x10
    promql_expr_test:
      - expr: count(ALERTS{alertname="ShoalWorkersUnread",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="ShoalWorkersUnread",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{instance="a"}', value: 1}

  - name: an idle backup connection has not stopped
    interval: 1m
    input_series:
      - series: 'shoal_worker_state{instance="a",address="x",worker="backup",state="silent"}'
        values: 1x12
      - series: 'shoal_worker_last_share_timestamp_seconds{instance="a",address="x",worker="backup"}'
        values: NaN+0x12
      - series: 'shoal_worker_state{instance="a",address="x",worker="hung",state="silent"}'
        values: 1x12
      - series: 'shoal_worker_last_share_timestamp_seconds{instance="a",address="x",worker="hung"}'
        values: 5x12
    promql_expr_test:
      - expr: count by (worker) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{worker="hung"}', value: 1}

  - name: a miner that only logs in, also at its backup node, has stopped until its next share
    interval: 1m
    input_series:
      - series: 'shoal_worker_state{instance="a",address="x",worker="loops",state="mining"}'
        values: 1x3 stale _x4 1 stale _x4 1x5
      - series: 'shoal_worker_state{instance="a",address="x",worker="loops",state="away"}'
        values: _x4 1x4 stale 1x4 stale
      - series: 'shoal_worker_idle{instance="a",address="x",worker="loops"}'
        values: _x4 1x13 stale
      - series: 'shoal_worker_state{instance="b",address="x",worker="loops",state="mining"}'
        values: 1x20
      - series: 'shoal_worker_idle{instance="b",address="x",worker="loops"}'
        values: 1x20
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ShoalWorkerStopped",alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{instance="a"}', value: 1}
      - expr: count(ALERTS{alertname="ShoalWorkerStopped"})
        eval_time: 19m
        exp_samples: []
