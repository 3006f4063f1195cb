# For "promtool test rules". Each alert fires for the cell "bad" and not for the cell "good".
rule_files:
  - ../../../../../ops-scripts/src/main/dist/monitoring/alerts.yml
tests:
  - interval: 1m
    input_series:
      - {series: 'up{cell="bad", instance="a", job="berth-node"}', values: '0+0x60'}
      - {series: 'up{cell="good", instance="a", job="berth-node"}', values: '1+0x60'}
      - {series: 'berth_node_leader{cell="good", instance="a"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthNoLeader
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad}
            exp_annotations: {summary: "The cluster has no leader, so no calls are placed. Start the nodes that are down."}
  - interval: 1m
    input_series:
      - {series: 'up{cell="bad", instance="a", job="berth-node"}', values: '0+0x60'}
      - {series: 'up{cell="good", instance="a", job="berth-node"}', values: '1+0x59 0'}
    alert_rule_test:
      - alertname: BerthProcessDown
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a, job: berth-node}
            exp_annotations: {summary: "a is not responding. Start it, or replace its host."}
  - interval: 1m
    input_series:
      - {series: 'berth_metrics_withheld{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_metrics_withheld{cell="good", instance="a"}', values: '0+0x58 1 1'}
    alert_rule_test:
      - alertname: BerthMetricsWithheld
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a omits the metrics of tenants, so their alerts cannot fire. Give its host and Prometheus the same metrics.token."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_ready{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_node_ready{cell="good", instance="a"}', values: '1+0x58 0 0'}
    alert_rule_test:
      - alertname: BerthNodeNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a is neither the leader nor an up-to-date follower. Its /ready endpoint gives the reason."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_commit_position_bytes{cell="bad", instance="a"}', values: '0+5x60'}
      - {series: 'berth_node_commit_position_bytes{cell="good", instance="a"}', values: '0+10x60'}
      - {series: 'berth_node_commit_position_bytes{cell="bad", instance="b"}', values: '5+10x60'}
      - {series: 'berth_node_commit_position_bytes{cell="good", instance="b"}', values: '5+10x60'}
    alert_rule_test:
      - alertname: BerthNodeBehind
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a is minutes behind in the Raft log. Check its disk and network."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_elections_total{cell="bad", instance="a"}', values: '0+1x60'}
      - {series: 'berth_node_elections_total{cell="good", instance="a"}', values: '1+0x55 3+0x4'}
    alert_rule_test:
      - alertname: BerthFrequentElections
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "The leader changes often. Check the nodes for packet loss and CPU starvation."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_disk_level{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_node_disk_level{cell="good", instance="a"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthDiskShort
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a is low on disk space. Free up space."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_disk_level{cell="bad", instance="a"}', values: '2+0x60'}
      - {series: 'berth_node_disk_level{cell="good", instance="a"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthDiskFull
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad, instance: a}
            exp_annotations: {summary: "a is almost out of disk space, so clients hold back new calls while it is the leader. Free up space."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_state_went_back{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_node_state_went_back{cell="good", instance="a"}', values: '0+0x60'}
      - {series: 'berth_node_cell_held{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_node_cell_held{cell="good", instance="a"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthEpochNeeded
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad}
            exp_annotations: {summary: "The cluster's state was restored or has regressed. See berth cluster status."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_internal_errors_total{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_node_internal_errors_total{cell="good", instance="a"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthInternalError
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad, instance: a}
            exp_annotations: {summary: "a had an internal error. Keep its log and report the bug."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_backup_timestamp_seconds{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_node_backup_timestamp_seconds{cell="good", instance="a"}', values: '0+60x60'}
      - {series: 'berth_node_backup_interval_seconds{cell="bad", instance="a"}', values: '600+0x60'}
      - {series: 'berth_node_backup_interval_seconds{cell="good", instance="a"}', values: '600+0x60'}
    alert_rule_test:
      - alertname: BerthBackupOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a has no recent backup. See its log for the cause."}
  - interval: 1m
    input_series:
      - {series: 'berth_remote_backup_timestamp_seconds{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_remote_backup_interval_seconds{cell="bad", instance="a"}', values: '600+0x60'}
      - {series: 'berth_remote_backup_timestamp_seconds{cell="good", instance="a"}', values: '0+60x60'}
      - {series: 'berth_remote_backup_interval_seconds{cell="good", instance="a"}', values: '600+0x60'}
    alert_rule_test:
      - alertname: BerthRemoteBackupOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "No recent backup has left the hosts. See berth backups status."}
  - interval: 1m
    input_series:
      - {series: 'berth_workers{cell="bad", instance="a", state="active"}', values: '0+0x60'}
      - {series: 'berth_workers{cell="good", instance="a", state="active"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthNoWorkers
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad}
            exp_annotations: {summary: "No worker accepts calls. See berth workers list."}
  - interval: 1m
    input_series:
      - {series: 'berth_worker_ready{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_worker_ready{cell="good", instance="a"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthWorkerNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "The worker a is not ready. Its /ready endpoint gives the reason."}
  - interval: 1m
    input_series:
      - {series: 'berth_worker_stuck_sandboxes{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_worker_stuck_sandboxes{cell="good", instance="a"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthSandboxStuck
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "An invocation on a keeps running past its timeout. Fix the function and restart the worker."}
  - interval: 1m
    input_series:
      - {series: 'berth_worker_bad_mac_total{cell="bad", instance="a"}', values: '0+1x60'}
      - {series: 'berth_worker_bad_mac_total{cell="good", instance="a"}', values: '4+0x60'}
    alert_rule_test:
      - alertname: BerthWrongKeys
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a has placements without the right key. See berth keys list."}
  - interval: 1m
    input_series:
      - {series: 'berth_calls_refused_total{cell="bad", instance="a"}', values: '0+6x60'}
      - {series: 'berth_calls_refused_total{cell="good", instance="a"}', values: '0+4x60'}
      - {series: 'berth_calls_placed_total{cell="bad", instance="a"}', values: '0+100x60'}
      - {series: 'berth_calls_placed_total{cell="good", instance="a"}', values: '0+100x60'}
    alert_rule_test:
      - alertname: BerthCallsRefused
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "The cluster rejects more than one request for every 20 that it places. See berth top."}
  - interval: 1m
    input_series:
      - {series: 'berth_call_wait_seconds_bucket{cell="bad", instance="a", le="1.0"}', values: '0+80x60'}
      - {series: 'berth_call_wait_seconds_bucket{cell="good", instance="a", le="1.0"}', values: '0+95x60'}
      - {series: 'berth_call_wait_seconds_bucket{cell="bad", instance="a", le="2.5"}', values: '0+100x60'}
      - {series: 'berth_call_wait_seconds_bucket{cell="good", instance="a", le="2.5"}', values: '0+100x60'}
      - {series: 'berth_call_wait_seconds_bucket{cell="bad", instance="a", le="+Inf"}', values: '0+100x60'}
      - {series: 'berth_call_wait_seconds_bucket{cell="good", instance="a", le="+Inf"}', values: '0+100x60'}
    alert_rule_test:
      - alertname: BerthCallsWait
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "More than 10 % of calls wait longer than a second. See berth top."}
  - interval: 1m
    input_series:
      - {series: 'berth_calls_ended_total{cell="bad", instance="a", end="lost"}', values: '0+0x58 1 1'}
      - {series: 'berth_calls_ended_total{cell="good", instance="a", end="lost"}', values: '3+0x60'}
    alert_rule_test:
      - alertname: BerthCallsLost
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "Calls were lost with their worker. See the worker's log for the cause."}
  - interval: 1m
    input_series:
      - {series: 'berth_function_failed_starts{cell="bad", instance="a", tenant="t", function="f"}', values: '3+0x60'}
      - {series: 'berth_function_failed_starts{cell="good", instance="a", tenant="t", function="f"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthStartsFail
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, tenant: t, function: f}
            exp_annotations: {summary: "Sandboxes of t/f fail to start. See berth functions describe."}
  - interval: 1m
    input_series:
      - {series: 'berth_server_state{cell="bad", instance="a", tenant="t", function="f", server="s", state="failing"}', values: '1+0x60'}
      - {series: 'berth_server_state{cell="good", instance="a", tenant="t", function="f", server="s", state="drained"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthServerFails
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, tenant: t, function: f, server: s}
            exp_annotations: {summary: "Server s of t/f fails. See berth servers list."}
  - interval: 1m
    input_series:
      - {series: 'berth_tenant_in_flight{cell="bad", instance="a", tenant="t"}', values: '95+0x60'}
      - {series: 'berth_tenant_in_flight{cell="good", instance="a", tenant="t"}', values: '85+0x60'}
      - {series: 'berth_tenant_concurrency_limit{cell="bad", instance="a", tenant="t"}', values: '100+0x60'}
      - {series: 'berth_tenant_concurrency_limit{cell="good", instance="a", tenant="t"}', values: '100+0x60'}
    alert_rule_test:
      - alertname: BerthTenantNearLimit
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, tenant: t}
            exp_annotations: {summary: "Tenant t is near its concurrency limit. See berth tenants list."}
  - interval: 1m
    input_series:
      - {series: 'berth_fleet_worker_faulty{cell="bad", instance="a", worker="w1"}', values: '0+0x57 1 1 1'}
      - {series: 'berth_fleet_worker_faulty{cell="bad", instance="a", worker="w2"}', values: '0+0x60'}
      - {series: 'berth_fleet_worker_faulty{cell="good", instance="a", worker="w1"}', values: '0+0x59 1'}
    alert_rule_test:
      - alertname: BerthWorkerFaulty
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, worker: w1}
            exp_annotations: {summary: "Worker w1 cannot start processes. See its log for the problem on its host."}
  - interval: 1m
    input_series:
      - {series: 'berth_front_file_faulty{instance="a", file="certificate"}', values: '0+0x57 1 1 1'}
      - {series: 'berth_front_file_faulty{instance="b", file="certificate"}', values: '0+0x59 1'}
      - {series: 'berth_front_certificate_expiry_timestamp_seconds{instance="a"}', values: '600000+0x60'}
      - {series: 'berth_front_certificate_expiry_timestamp_seconds{instance="b"}', values: '700000+0x60'}
    alert_rule_test:
      - alertname: BerthFrontEndFileFaulty
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, file: certificate}
            exp_annotations: {summary: "The certificate file of a has an error. The front end's log names it."}
      - alertname: BerthCertificateExpires
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The TLS certificate of a expires within a week. Renew it."}
  # A short dip does not hide a saturation. A burst, or a cell whose workers report no load, does not count as one.
  - interval: 1m
    input_series:
      - {series: 'berth_fleet_cpu_demand_cores{cell="bad", instance="a"}', values: '5+0x54 1 5+0x4'}
      - {series: 'berth_fleet_cpu_available_cores{cell="bad", instance="a"}', values: '4+0x60'}
      - {series: 'berth_fleet_cpu_demand_cores{cell="good", instance="a"}', values: '3+0x52 40+0x7'}
      - {series: 'berth_fleet_cpu_available_cores{cell="good", instance="a"}', values: '4+0x60'}
      - {series: 'berth_fleet_cpu_demand_cores{cell="older", instance="a"}', values: '0+0x60'}
      - {series: 'berth_fleet_cpu_available_cores{cell="older", instance="a"}', values: '0+0x60'}
    alert_rule_test:
      - alertname: BerthWorkersSaturated
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "Calls need more than 90 % of the available CPU. Add workers; berth workers list shows their load."}
  - interval: 1m
    input_series:
      - {series: 'berth_node_damaged{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_node_damaged{cell="good", instance="a"}', values: '0+0x59 1'}
    alert_rule_test:
      - alertname: BerthNodeDamaged
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad, instance: a}
            exp_annotations: {summary: "a has damaged data and has not repaired it. Its log names the file and the remedy."}
  - interval: 1h
    input_series:
      - {series: 'berth_node_repair_timestamp_seconds{cell="bad", instance="a"}', values: '80000+0x25'}
      - {series: 'berth_node_repair_timestamp_seconds{cell="good", instance="a"}', values: '0+0x25'}
    alert_rule_test:
      - alertname: BerthNodeRepaired
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a has replaced damaged data. Check its disk and memory."}
  - interval: 1m
    input_series:
      - {series: 'berth_front_file_faulty{cell="bad", instance="a", file="keys"}', values: '1+0x60'}
      - {series: 'berth_front_file_faulty{cell="good", instance="a", file="keys"}', values: '0+0x59 1'}
    alert_rule_test:
      - alertname: BerthFrontEndFileFaulty
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a, file: keys}
            exp_annotations: {summary: "The keys file of a has an error. The front end's log names it."}
  - interval: 1m
    input_series:
      - {series: 'berth_front_jwt_issuers{cell="bad", instance="a", keys="stale"}', values: '1+0x60'}
      - {series: 'berth_front_jwt_issuers{cell="good", instance="a", keys="current"}', values: '1+0x60'}
      - {series: 'berth_front_jwt_issuers{cell="good", instance="a", keys="stale"}', values: '0+0x55 1+0x4'}
    alert_rule_test:
      - alertname: BerthIssuerKeysFail
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a, keys: stale}
            exp_annotations: {summary: "The keys of an OpenID provider are stale at a. The front end's log has the cause."}
  - interval: 1m
    input_series:
      - {series: 'berth_front_certificate_expiry_timestamp_seconds{cell="bad", instance="a"}', values: '600000+0x60'}
      - {series: 'berth_front_certificate_expiry_timestamp_seconds{cell="good", instance="a"}', values: '700000+0x60'}
    alert_rule_test:
      - alertname: BerthCertificateExpires
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "The TLS certificate of a expires within a week. Renew it."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_leader{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_events_leader{cell="good", instance="a"}', values: '1+0x60'}
    alert_rule_test:
      - alertname: BerthEventStoreNoLeader
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad}
            exp_annotations: {summary: "The event store has no leader, so no events are accepted or run. Start the members that are down."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_damaged{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_events_damaged{cell="good", instance="a"}', values: '0+0x59 1'}
    alert_rule_test:
      - alertname: BerthEventStoreDamaged
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, cell: bad, instance: a}
            exp_annotations: {summary: "a has damaged data and has not repaired it. Its log names the file and the remedy."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_ready{cell="bad", instance="a"}', values: '0+0x60'}
      - {series: 'berth_events_ready{cell="good", instance="a"}', values: '1+0x58 0 0'}
    alert_rule_test:
      - alertname: BerthEventStoreNotReady
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "The event store member a is not ready. Its /ready endpoint gives the reason."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_bytes{cell="bad", instance="a"}', values: '90+0x60'}
      - {series: 'berth_events_bytes{cell="good", instance="a"}', values: '70+0x60'}
      - {series: 'berth_events_limit_bytes{cell="bad", instance="a"}', values: '100+0x60'}
      - {series: 'berth_events_limit_bytes{cell="good", instance="a"}', values: '100+0x60'}
    alert_rule_test:
      - alertname: BerthEventStoreFull
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "The event store is more than 80 % full. See berth events list and berth events limits."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_disk_free_bytes{cell="bad", instance="a"}', values: '2000000000+0x60'}
      - {series: 'berth_events_disk_free_bytes{cell="good", instance="a"}', values: '3000000000+0x60'}
    alert_rule_test:
      - alertname: BerthEventStoreDiskShort
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a has less than 2 GiB of disk space left for events. Free up space."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_backup_timestamp_seconds{cell="bad", instance="a"}', values: '-180000+0x60'}
      - {series: 'berth_events_backup_timestamp_seconds{cell="good", instance="a"}', values: '-90000+0x60'}
    alert_rule_test:
      - alertname: BerthEventStoreBackupOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad, instance: a}
            exp_annotations: {summary: "a has no recent backup of the event store. See its log for the cause."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_paused{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_events_paused{cell="good", instance="a"}', values: '0+0x58 1 1'}
    alert_rule_test:
      - alertname: BerthEventStorePaused
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "The event store is paused, so no events or schedules run. Run berth events resume --all."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_overdue_seconds{cell="bad", instance="a"}', values: '700+0x60'}
      - {series: 'berth_events_overdue_seconds{cell="good", instance="a"}', values: '500+0x60'}
    alert_rule_test:
      - alertname: BerthEventsOverdue
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "Events have been due for more than 10 minutes. See berth events list."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_failed_total{cell="bad", instance="a"}', values: '0+1x60'}
      - {series: 'berth_events_failed_total{cell="good", instance="a"}', values: '5+0x60'}
    alert_rule_test:
      - alertname: BerthEventsFail
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "Events have failed and are no longer retried. See berth events list."}
  - interval: 1m
    input_series:
      - {series: 'berth_network_stalled_peers{cell="a", instance="bad"}', values: '0+0x57 1 0 0'}
      - {series: 'berth_network_stalled_peers{cell="a", instance="good"}', values: '1 0+0x59'}
    alert_rule_test:
      - alertname: BerthLargeDatagramsLost
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: a, instance: bad}
            exp_annotations: {summary: "Large datagrams do not reach bad. Its log names the sender. See berth cluster check-network."}
  - interval: 1m
    input_series:
      - {series: 'berth_events_mapping_problems{cell="bad", instance="a"}', values: '1+0x60'}
      - {series: 'berth_events_mapping_problems{cell="good", instance="a"}', values: '0+0x58 1 1'}
    alert_rule_test:
      - alertname: BerthMappingProblem
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: bad}
            exp_annotations: {summary: "The records of an event source mapping do not get through. See berth mappings list."}
  - interval: 1m
    input_series:
      - {series: 'berth_function_errors_total{cell="a", instance="w0", tenant="shop", function="bad", version="2"}', values: '0+20x60'}
      - {series: 'berth_function_invocations_total{cell="a", instance="w0", tenant="shop", function="bad", version="2"}', values: '0+100x60'}
      - {series: 'berth_function_errors_total{cell="a", instance="w0", tenant="shop", function="good", version="2"}', values: '0+2x60'}
      - {series: 'berth_function_invocations_total{cell="a", instance="w0", tenant="shop", function="good", version="2"}', values: '0+10x60'}
      - {series: 'berth_function_errors_total{cell="a", instance="w1", tenant="shop", function="good", version="2"}', values: '0+0x60'}
      - {series: 'berth_function_invocations_total{cell="a", instance="w1", tenant="shop", function="good", version="2"}', values: '0+90x60'}
    alert_rule_test:
      - alertname: BerthFunctionErrors
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: a, tenant: shop, function: bad, version: "2"}
            exp_annotations: {summary: "More than 5 % of the calls of shop/bad:2 fail. See berth logs."}
  - interval: 1m
    input_series:
      - {series: 'berth_http_server_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /a", function="f", version="2"}', values: '0+2x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /a", function="f", version="2"}', values: '0+10x60'}
      - {series: 'berth_http_server_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /a", function="f", version="1"}', values: '0+2x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /a", function="f", version="1"}', values: '0+10x60'}
      - {series: 'berth_http_server_errors_total{cell="a", instance="f1", tenant="shop", site="web", route="GET /a", function="f", version="1"}', values: '0+0x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f1", tenant="shop", site="web", route="GET /a", function="f", version="1"}', values: '0+180x60'}
      - {series: 'berth_http_server_errors_total{cell="a", instance="f0", tenant="shop", route="URL", function="g", version="3"}', values: '0+5x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", route="URL", function="g", version="3"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: BerthRouteErrors
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: a, tenant: shop, site: web, route: GET /a, function: f, version: "2"}
            exp_annotations: {summary: "More than 5 % of the requests for GET /a of shop/web get a 5xx status (version 2). See berth logs."}
          - exp_labels: {severity: warning, cell: a, tenant: shop, route: URL, function: g, version: "3"}
            exp_annotations: {summary: "More than 5 % of the requests for URL of shop/g get a 5xx status (version 3). See berth logs."}
  - interval: 1m
    input_series:
      - {series: 'berth_http_client_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /bad", function="f", version="(none)"}', values: '0+100x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /bad", function="f", version="(none)"}', values: '0+100x60'}
      - {series: 'berth_http_client_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="(none)"}', values: '0+100x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="(none)"}', values: '0+100x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="1"}', values: '0+100x60'}
      - {series: 'berth_http_client_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /rare", function="f", version="1"}', values: '0+1x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="GET /rare", function="f", version="1"}', values: '0+1x60'}
      - {series: 'berth_http_client_errors_total{cell="a", instance="f0", tenant="shop", site="web", route="(no route)", version="(none)"}', values: '0+100x60'}
      - {series: 'berth_http_requests_total{cell="a", instance="f0", tenant="shop", site="web", route="(no route)", version="(none)"}', values: '0+100x60'}
    alert_rule_test:
      - alertname: BerthRouteRejections
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: a, tenant: shop, site: web, route: GET /bad, function: f}
            exp_annotations: {summary: "Nearly all requests for GET /bad of shop/web get a 4xx status. Check its authorizer and its concurrency limit."}
  - interval: 1m
    input_series:
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /bad", function="f", version="2", le="4.096"}', values: '0+50x60'}
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /bad", function="f", version="2", le="16.384"}', values: '0+50x60'}
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /bad", function="f", version="2", le="+Inf"}', values: '0+100x60'}
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="2", le="4.096"}', values: '0+95x60'}
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="2", le="16.384"}', values: '0+95x60'}
      - {series: 'berth_http_latency_seconds_bucket{cell="a", instance="f0", tenant="shop", site="web", route="GET /good", function="f", version="2", le="+Inf"}', values: '0+100x60'}
    alert_rule_test:
      - alertname: BerthRouteSlow
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, cell: a, tenant: shop, site: web, route: GET /bad, function: f, version: "2"}
            exp_annotations: {summary: "More than 10 % of the requests for GET /bad of shop/web take over 10 s (version 2). See berth explain."}
