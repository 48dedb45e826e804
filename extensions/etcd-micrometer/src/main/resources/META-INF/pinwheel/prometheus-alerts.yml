# Alerts for applications that use Pinwheel. Add this file to rule_files of Prometheus.
groups:
  - name: pinwheel-etcd-client
    rules:
      - alert: EtcdClientUnavailable
        expr: etcd_client_available == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use etcd"
          description: "The log line 'etcd is not available' lists each endpoint's failure. Check the members, their quorum and the network."
      - alert: EtcdClientOutOfSpace
        # The first refusal creates the series, so it is no increase.
        expr: |
          count by (job, instance, client) (
            increase(etcd_client_operation_duration_seconds_count{db_system_name="etcd", error_type="OUT_OF_SPACE"}[5m]) > 0
            or (etcd_client_operation_duration_seconds_count{db_system_name="etcd", error_type="OUT_OF_SPACE"}
              unless last_over_time(etcd_client_operation_duration_seconds_count[1h] offset 5m)))
        labels: {severity: critical}
        annotations:
          summary: "etcd is rejecting writes from {{ $labels.instance }} because its database is full"
          description: "Delete keys, compact, defragment each member, and disarm the NOSPACE alarm."
      - alert: EtcdClientLockLost
        expr: increase(etcd_client_locks_lost_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost a lock or leadership"
          description: "Two processes may have run the protected code concurrently. The log names the lock. Check the data that it protects."
      - alert: EtcdClientErrors
        # Missing keys, false conditions, cancellations and exceptions of the application in transact do not count.
        expr: |
          sum by (job, instance, client) (rate(etcd_client_operation_duration_seconds_count{db_system_name="etcd",
            error_type=~"[A-Z_]+|(Cluster|DeadlineExceeded|InvalidResponse|LockLost|NoLeader|Timeout)Exception",
            error_type!~"NOT_FOUND|ALREADY_EXISTS|COMPARE_FAILED"}[2m]))
          / sum by (job, instance, client) (rate(etcd_client_operation_duration_seconds_count{db_system_name="etcd"}[2m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of etcd calls from {{ $labels.instance }} are failing"
          description: "The 'Failed calls' panel shows the error types."
      - alert: EtcdClientSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, client, le) (
            rate(etcd_client_operation_duration_seconds_bucket{db_system_name="etcd", db_operation_name!~"Maintenance/.*|KV/PutAll"}[2m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "1 % of etcd calls from {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}"
          description: "If only writes are slow, check the members' disks. Otherwise look at failed attempts and waiting calls."
      - alert: EtcdClientSuspectEndpoint
        expr: etcd_client_endpoints{state="suspect"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is avoiding an etcd member"
          description: "The log line 'is suspect' names it. Repair or remove it before another member fails."
      - alert: EtcdClientCallsWaiting
        expr: etcd_client_calls{state="waiting"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is making calls faster than etcd can serve them"
          description: "If calls are slow, find out why. Otherwise make fewer calls, or raise maxConcurrentCalls."
      - alert: EtcdClientWatchBehind
        expr: etcd_client_watch_age_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A watch in {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          description: "If etcd is available, the consumer of the watch is blocked or too slow. Take a thread dump."
      - alert: EtcdClientWatchGap
        expr: increase(etcd_client_watch_gaps_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A watch in {{ $labels.instance }} has missed changes: {{ $labels.reason }}"
          description: "The log names the keys, and says whether the watch continues. For HISTORY_CLEARED, configure etcd to keep more history."
      - alert: EtcdClientLeaseLost
        expr: increase(etcd_client_leases_lost_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost a lease and its keys"
          description: "If etcd was available, look for process pauses, and for other clients that revoke leases."
      - alert: EtcdConfigNotCurrent
        # Only Spring Boot applications with an import have this gauge.
        expr: etcd_config_state{state!="current"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The configuration of {{ $labels.instance }} is out of sync with etcd: {{ $labels.state }}"
          description: "The log and the etcd health indicator show the reason. Fix any rejected value before restarting, or startup will fail."
