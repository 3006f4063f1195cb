# Alert rules for Prometheus. Critical: calls fail or the state is in doubt. Warning: investigate within a day.
groups:
  - name: berth
    rules:
      - alert: BerthNoLeader
        expr: (max by (cell) (berth_node_leader) or max by (cell) (0 * up{job="berth-node"})) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader, so no calls are placed. Start the nodes that are down."
      - alert: BerthProcessDown
        expr: up{job=~"berth-node|berth-worker|berth-front-end|berth-events"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding. Start it, or replace its host."
      - alert: BerthMetricsWithheld
        expr: berth_metrics_withheld == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} omits the metrics of tenants, so their alerts cannot fire. Give its host and Prometheus the same metrics.token."
      - alert: BerthNodeNotReady
        expr: berth_node_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is neither the leader nor an up-to-date follower. Its /ready endpoint gives the reason."
      - alert: BerthLargeDatagramsLost
        expr: max_over_time(berth_network_stalled_peers[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Large datagrams do not reach {{ $labels.instance }}. Its log names the sender. See berth cluster check-network."
      - alert: BerthNodeBehind
        expr: berth_node_commit_position_bytes < on (cell) group_left max by (cell) (berth_node_commit_position_bytes offset 2m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is minutes behind in the Raft log. Check its disk and network."
      - alert: BerthFrequentElections
        expr: max by (cell) (increase(berth_node_elections_total[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "The leader changes often. Check the nodes for packet loss and CPU starvation."
      - alert: BerthDiskShort
        expr: berth_node_disk_level == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is low on disk space. Free up space."
      - alert: BerthDiskFull
        expr: berth_node_disk_level == 2
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is almost out of disk space, so clients hold back new calls while it is the leader. Free up space."
      - alert: BerthEpochNeeded
        expr: max by (cell) (berth_node_state_went_back + berth_node_cell_held) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster's state was restored or has regressed. See berth cluster status."
      - alert: BerthInternalError
        expr: berth_node_internal_errors_total > 0 or berth_worker_double_granted_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} had an internal error. Keep its log and report the bug."
      - alert: BerthBackupOverdue
        expr: time() - berth_node_backup_timestamp_seconds > 2 * (berth_node_backup_interval_seconds > 0)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no recent backup. See its log for the cause."
      - alert: BerthRemoteBackupOverdue
        expr: max by (cell) (time() - berth_remote_backup_timestamp_seconds > 2 * berth_remote_backup_interval_seconds)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No recent backup has left the hosts. See berth backups status."
      - alert: BerthNodeDamaged
        expr: berth_node_damaged == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data and has not repaired it. Its log names the file and the remedy."
      - alert: BerthNodeRepaired
        expr: time() - berth_node_repair_timestamp_seconds < 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has replaced damaged data. Check its disk and memory."
      - alert: BerthNoWorkers
        expr: sum by (cell) (berth_workers{state="active"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No worker accepts calls. See berth workers list."
      - alert: BerthWorkerNotReady
        expr: berth_worker_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The worker {{ $labels.instance }} is not ready. Its /ready endpoint gives the reason."
      - alert: BerthWorkerFaulty
        expr: max by (cell, worker) (berth_fleet_worker_faulty) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Worker {{ $labels.worker }} cannot start processes. See its log for the problem on its host."
      - alert: BerthWorkersSaturated
        expr: avg_over_time((sum by (cell) (berth_fleet_cpu_demand_cores) / (sum by (cell) (berth_fleet_cpu_available_cores) > 0))[5m:15s]) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Calls need more than 90 % of the available CPU. Add workers; berth workers list shows their load."
      - alert: BerthSandboxStuck
        expr: berth_worker_stuck_sandboxes > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An invocation on {{ $labels.instance }} keeps running past its timeout. Fix the function and restart the worker."
      - alert: BerthWrongKeys
        expr: rate(berth_worker_bad_mac_total[5m]) > 0 or rate(berth_node_keys_missing_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has placements without the right key. See berth keys list."
      - alert: BerthCallsRefused
        expr: sum by (cell) (rate(berth_calls_refused_total[5m])) > 0.05 * sum by (cell) (rate(berth_calls_placed_total[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster rejects more than one request for every 20 that it places. See berth top."
      - alert: BerthCallsWait
        expr: histogram_quantile(0.9, sum by (cell, le) (rate(berth_call_wait_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 10 % of calls wait longer than a second. See berth top."
      - alert: BerthCallsLost
        expr: sum by (cell) (increase(berth_calls_ended_total{end="lost"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Calls were lost with their worker. See the worker's log for the cause."
      - alert: BerthFrontEndFileFaulty
        expr: berth_front_file_faulty == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.file }} file of {{ $labels.instance }} has an error. The front end's log names it."
      - alert: BerthIssuerKeysFail
        expr: berth_front_jwt_issuers{keys!="current"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The keys of an OpenID provider are {{ $labels.keys }} at {{ $labels.instance }}. The front end's log has the cause."
      - alert: BerthCertificateExpires
        expr: berth_front_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires within a week. Renew it."
      - alert: BerthStartsFail
        expr: max by (cell, tenant, function) (berth_function_failed_starts) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Sandboxes of {{ $labels.tenant }}/{{ $labels.function }} fail to start. See berth functions describe."
      - alert: BerthServerFails
        expr: max by (cell, tenant, function, server) (berth_server_state{state=~"failing|resting"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.server }} of {{ $labels.tenant }}/{{ $labels.function }} fails. See berth servers list."
      - alert: BerthFunctionErrors
        expr: >-
          sum by (cell, tenant, function, version) (rate(berth_function_errors_total[10m]))
          / sum by (cell, tenant, function, version) (rate(berth_function_invocations_total[10m])) > 0.05
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "More than 5 % of the calls of {{ $labels.tenant }}/{{ $labels.function }}:{{ $labels.version }} fail. See berth logs."
      - alert: BerthRouteErrors
        expr: >-
          sum by (cell, tenant, site, route, function, version) (rate(berth_http_server_errors_total[5m]))
          / sum by (cell, tenant, site, route, function, version) (rate(berth_http_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5 % of the requests for {{ $labels.route }} of {{ $labels.tenant }}/{{ or $labels.site $labels.function }} get a 5xx status (version {{ $labels.version }}). See berth logs."
      - alert: BerthRouteRejections
        expr: >-
          sum by (cell, tenant, site, route, function) (rate(berth_http_client_errors_total{function!=""}[15m]))
          / (sum by (cell, tenant, site, route, function) (rate(berth_http_requests_total[15m])) > 1) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Nearly all requests for {{ $labels.route }} of {{ $labels.tenant }}/{{ or $labels.site $labels.function }} get a 4xx status. Check its authorizer and its concurrency limit."
      - alert: BerthRouteSlow
        expr: histogram_quantile(0.9, sum by (cell, tenant, site, route, function, version, le) (rate(berth_http_latency_seconds_bucket[5m]))) > 10
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "More than 10 % of the requests for {{ $labels.route }} of {{ $labels.tenant }}/{{ or $labels.site $labels.function }} take over 10 s (version {{ $labels.version }}). See berth explain."
      - alert: BerthTenantNearLimit
        expr: max by (cell, tenant) (berth_tenant_in_flight / berth_tenant_concurrency_limit) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Tenant {{ $labels.tenant }} is near its concurrency limit. See berth tenants list."
      - alert: BerthEventStoreNoLeader
        expr: (max by (cell) (berth_events_leader) or max by (cell) (0 * up{job="berth-events"})) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The event store has no leader, so no events are accepted or run. Start the members that are down."
      - alert: BerthEventStoreDamaged
        expr: berth_events_damaged == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged data and has not repaired it. Its log names the file and the remedy."
      - alert: BerthEventStoreNotReady
        expr: berth_events_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The event store member {{ $labels.instance }} is not ready. Its /ready endpoint gives the reason."
      - alert: BerthEventStoreFull
        expr: max by (cell) (berth_events_bytes / berth_events_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The event store is more than 80 % full. See berth events list and berth events limits."
      - alert: BerthEventStoreDiskShort
        expr: berth_events_disk_free_bytes < 2 * 1024 ^ 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 2 GiB of disk space left for events. Free up space."
      - alert: BerthEventStoreBackupOverdue
        expr: time() - berth_events_backup_timestamp_seconds > 2 * 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no recent backup of the event store. See its log for the cause."
      - alert: BerthEventStorePaused
        expr: max by (cell) (berth_events_paused) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The event store is paused, so no events or schedules run. Run berth events resume --all."
      - alert: BerthEventsOverdue
        expr: max by (cell) (berth_events_overdue_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Events have been due for more than 10 minutes. See berth events list."
      - alert: BerthEventsFail
        expr: max by (cell) (increase(berth_events_failed_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Events have failed and are no longer retried. See berth events list."
      - alert: BerthMappingProblem
        expr: max by (cell) (berth_events_mapping_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The records of an event source mapping do not get through. See berth mappings list."
