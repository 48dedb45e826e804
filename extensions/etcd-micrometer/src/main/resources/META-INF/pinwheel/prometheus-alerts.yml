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
          description: "The log line 'etcd is not available' has the failure of each endpoint. Check the members, their quorum and the network."
      - alert: EtcdClientOutOfSpace
        # The first refusal creates the series, so it is no increase.
        expr: |
          count by (job, instance, client) (
            increase(db_client_operation_duration_seconds_count{db_system_name="etcd", error_type="OUT_OF_SPACE"}[5m]) > 0
            or (db_client_operation_duration_seconds_count{db_system_name="etcd", error_type="OUT_OF_SPACE"}
              unless last_over_time(db_client_operation_duration_seconds_count[1h] offset 5m)))
        labels: {severity: critical}
        annotations:
          summary: "etcd refuses the writes of {{ $labels.instance }}, because its database is full"
          description: "Delete keys, compact, defragment each member, and disarm the alarm NOSPACE."
      - alert: EtcdClientLockLost
        expr: increase(etcd_client_locks_lost_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost a lock or a leadership"
          description: "Two processes may have worked at the same time. The log names the lock. Check the data that it protects."
      - alert: EtcdClientErrors
        # Missing keys, false conditions, cancellations and exceptions of the application in transact do not count.
        expr: |
          sum by (job, instance, client) (rate(db_client_operation_duration_seconds_count{db_system_name="etcd",
            error_type=~"[A-Z_]+|(Cluster|DeadlineExceeded|InvalidResponse|LockLost|NoLeader|Timeout)Exception",
            error_type!~"NOT_FOUND|ALREADY_EXISTS|COMPARE_FAILED"}[2m]))
          / sum by (job, instance, client) (rate(db_client_operation_duration_seconds_count{db_system_name="etcd"}[2m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the etcd calls of {{ $labels.instance }} fail"
          description: "The panel 'Failed calls' shows the type of the errors."
      - alert: EtcdClientSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, client, le) (
            rate(db_client_operation_duration_seconds_bucket{db_system_name="etcd", db_operation_name!~"Maintenance/.*|KV/PutAll"}[2m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "1 % of the etcd calls of {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}"
          description: "If only writes are slow, check the members' disks. Otherwise look at failed attempts and waiting calls."
      - alert: EtcdClientSuspectEndpoint
        expr: etcd_client_endpoints{state="suspect"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} avoids an etcd member"
          description: "The log line 'is suspect' names it. Repair or remove it before another member fails."
      - alert: EtcdClientCallsWaiting
        expr: etcd_client_calls{state="waiting"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} makes calls faster than etcd answers"
          description: "If calls are slow, find out why. Otherwise make fewer calls, or raise maxConcurrentCalls."
      - alert: EtcdClientWatchBehind
        expr: etcd_client_watch_age_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A watch of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          description: "If etcd is available, the consumer of the watch is blocked or too slow. Take a thread dump."
      - alert: EtcdClientWatchGap
        expr: increase(etcd_client_watch_gaps_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A watch of {{ $labels.instance }} has missed changes: {{ $labels.reason }}"
          description: "The log names the keys, and says whether the watch goes on. After HISTORY_CLEARED, let etcd keep more history."
      - alert: EtcdClientLeaseLost
        expr: increase(etcd_client_leases_lost_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost a lease and its keys"
          description: "If etcd was available, look for pauses of the process, and for others who revoke leases."
      - alert: EtcdConfigNotCurrent
        # Only Spring Boot applications with an import have this gauge.
        expr: etcd_config_state{state!="current"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The configuration of {{ $labels.instance }} is not the one in etcd: {{ $labels.state }}"
          description: "The log and the health indicator etcd give the reason. Correct a refused value before the next start, which would fail."
