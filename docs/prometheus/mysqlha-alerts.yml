# Alert rules for Prometheus 2.x and 3.x. They expect a job named mysqlha that scrapes every node, and a label cluster on its targets:
# see prometheus.yml beside this file. docs/operation/runbook.md says what to do about each alert, under its name.
#
# mysqlha_alarm and mysqlha_member_alarm are the agents' verdict; the rules add the waiting time. Where a node that is cut off would
# report a false problem, a rule takes the best of all nodes' values.
groups:
  - name: mysqlha
    rules:
      - alert: MysqlhaNoLeader
        expr: min by (cluster) (mysqlha_alarm{code="no-leader"}) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: nobody can write"
          description: "No node accepts writes. Run 'mysqlha explain' on any node: it names what is missing."
          runbook: docs/operation/runbook.md#mysqlhanoleader

      - alert: MysqlhaNoQuorum
        expr: >-
          mysqlha_election_status == 2
          unless on (cluster, instance) (max_over_time(mysqlha_info[20m]) and on (cluster, member_id) mysqlha_member_planned_work == 1)
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach a majority of {{ $labels.cluster }}"
          description: "It can neither lead nor elect a leader. If all nodes report this, start the missing machines. If only one does, check its network (port 9638, tcp and udp)."
          runbook: docs/operation/runbook.md#mysqlhanoquorum

      - alert: MysqlhaWritesWait
        expr: >-
          max by (cluster) (mysqlha_alarm{code="writes-wait"}) == 1
          and min by (cluster) (max by (cluster, instance) (mysqlha_alarm{code=~"no-leader|writes-wait"})) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: commits wait because too few followers acknowledge them"
          description: "Clients hang at COMMIT; nothing is lost. 'mysqlha status' names the missing followers. Bring one of them back."
          runbook: docs/operation/runbook.md#mysqlhawriteswait

      - alert: MysqlhaFailoverImpossible
        expr: min by (cluster) (mysqlha_alarm{code="no-failover"}) == 1 unless max by (cluster) (mysqlha_paused) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: if the leader fails now, no other node can take over"
          description: "Too few followers are available. 'mysqlha explain' gives the reason for each member. Bring the missing one back."
          runbook: docs/operation/runbook.md#mysqlhafailoverimpossible

      - alert: MysqlhaFollowerLagging
        expr: max by (cluster, member) (mysqlha_member_lag_seconds) and on (cluster, member) mysqlha_member_alarm{code="lagging"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is {{ $value | humanizeDuration }} behind"
          description: "It has received the commits and applies them too slowly; a failover to it would wait for them. Look for long transactions, a slow disk, tables without a primary key."
          runbook: docs/operation/runbook.md#mysqlhafollowerlagging

      - alert: MysqlhaFollowerNotReceiving
        expr: max by (cluster, member) (mysqlha_member_alarm{code="not-following"}) == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} does not receive changes from the leader"
          description: "Its agent is running, but its mysqld is down, is being cloned, does not apply, or cannot reach port 3306 of the leader. 'mysqlha status' shows the reason."
          runbook: docs/operation/runbook.md#mysqlhafollowernotreceiving

      - alert: MysqlhaSlowFailover
        expr: max by (cluster) (mysqlha_failover_apply_seconds) > 30
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A failover of {{ $labels.cluster }} would take {{ $value | humanizeDuration }} or more"
          description: "Every follower lags that much, and has to catch up before it can lead. Check what writes so much."
          runbook: docs/operation/runbook.md#mysqlhaslowfailover

      - alert: MysqlhaMemberGone
        expr: min by (cluster, member) (mysqlha_member_alarm{code="member-gone"}) == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} does not answer"
          description: "No member hears it. Start its machine or agent. If it is gone for good, replace it: 'mysqlha remove', then a new node with --peer."
          runbook: docs/operation/runbook.md#mysqlhamembergone

      - alert: MysqlhaAgentDown
        expr: >-
          up{job="mysqlha"} == 0
          unless on (cluster, instance) (max_over_time(mysqlha_info[20m]) and on (cluster, member_id) mysqlha_member_planned_work == 1)
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer on its HTTP port"
          description: "The agent is down, or Prometheus cannot reach port 9631. Check 'systemctl status mysqlha' and 'journalctl -u mysqlha' on that node."
          runbook: docs/operation/runbook.md#mysqlhaagentdown

      - alert: MysqlhaDiskFillsUp
        expr: >-
          max by (cluster, member) (mysqlha_member_disk_full_seconds) < 7 * 86400
          or max by (cluster, member) (mysqlha_member_disk_free_bytes / mysqlha_member_disk_size_bytes) < 0.15
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.member }} is filling up"
          description: "It is full within a week at its present growth, or less than 15 % is free. Enlarge the volume, or free some space."
          runbook: docs/operation/runbook.md#mysqlhadiskfillsup

      - alert: MysqlhaDiskFull
        expr: max by (cluster, member) (mysqlha_member_alarm{code="disk-full"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.member }} is full"
          description: "Its mysqld stays down until 64 MiB are free, and then starts by itself. Free some space, or enlarge the volume. Do not delete binary logs."
          runbook: docs/operation/runbook.md#mysqlhadiskfull

      - alert: MysqlhaUnguarded
        expr: max by (cluster, member) (mysqlha_member_alarm{code="unguarded"}) == 1
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.member }} has no guard"
          description: "The guard stops mysqld if the agent freezes. Without one, the node does not lead if another can. Start mysqlha-guard.service, or read guard.log below its 'data'."
          runbook: docs/operation/runbook.md#mysqlhaunguarded

      - alert: MysqlhaDataDefect
        expr: max by (cluster, member) (max_over_time(mysqlha_member_alarm{code="defect"}[10m])) == 1
        labels: { severity: warning }
        annotations:
          summary: "The data of {{ $labels.member }} differed or was damaged"
          description: "The cluster repairs it by itself. Find the cause: a table without a key, or a failing disk."
          runbook: docs/operation/runbook.md#mysqlhadatadefect

      - alert: MysqlhaNotVerified
        expr: >-
          (time() - max by (cluster, member) (mysqlha_member_verified_timestamp_seconds) > 7 * 86400
          unless max by (cluster, member) (mysqlha_member_checks_on_schedule) == 1)
          or max by (cluster, member) (mysqlha_member_alarm{code="checks-late"}) == 1
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: "The data of {{ $labels.member }} is not verified"
          description: "Its rows and pages are not all checked within a week. Run mysqlha compare, or raise check-percent."
          runbook: docs/operation/runbook.md#mysqlhanotverified

      - alert: MysqlhaSlowDisk
        expr: max by (cluster, member) (mysqlha_member_sync_seconds) and on (cluster, member) mysqlha_member_alarm{code="slow-disk"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A sync of the disk of {{ $labels.member }} takes {{ $value | humanizeDuration }}"
          description: "Each commit of a leader needs two. Check the limits of the volume."
          runbook: docs/operation/runbook.md#mysqlhaslowdisk

      - alert: MysqlhaCertificateExpires
        expr: min by (cluster, member) (mysqlha_member_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.member }} expires within two weeks"
          description: "Clients that verify it will be unable to connect. Replace its files; mysqld needs no restart."
          runbook: docs/operation/runbook.md#mysqlhacertificateexpires

      - alert: MysqlhaMemberProblem
        expr: >-
          max by (cluster, member, code) (mysqlha_member_problem{code!~"disk-full|unguarded|catching-up|maintenance|slow-disk"}) == 1
          unless on (cluster, member) mysqlha_member_planned_work == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} reports {{ $labels.code }}"
          description: "The problem has lasted for five minutes. 'mysqlha status' has the details, and docs/reference.md explains the code."
          runbook: docs/operation/runbook.md#mysqlhamemberproblem

      - alert: MysqlhaSessionsDown
        expr: max by (cluster, member) (mysqlha_member_alarm{code="sessions"}) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The port for sessions of {{ $labels.member }} does not answer"
          description: "Clients of port 6450 hang or are refused there. Read proxy.log below its 'data'."
          runbook: docs/operation/runbook.md#mysqlhasessionsdown

      # Not increase(): a reason's series begins with its first event, and the series of an application's proxy move with the leader.
      - alert: MysqlhaSessionsClosed
        expr: >-
          max by (cluster, proxy, reason) (mysqlha_sessions_closed_total{reason!~"ended-by-server|proxy-stops"}) > 0
          unless max by (cluster, proxy, reason) (mysqlha_sessions_closed_total)
          == max by (cluster, proxy, reason) (mysqlha_sessions_closed_total offset 15m)
          and on (cluster, proxy) mysqlha_sessions_clients offset 15m
        labels: { severity: warning }
        annotations:
          summary: "The proxy {{ $labels.proxy }} closed sessions: {{ $labels.reason }}"
          description: "Clients of port 6450 lost their connections in the last 15 minutes. The proxy's log names the sessions."
          runbook: docs/operation/runbook.md#mysqlhasessionsclosed

      - alert: MysqlhaSessionsPinned
        expr: max by (cluster, proxy) (mysqlha_sessions_pinned) > 0
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "A change of leader would close {{ $value }} sessions of the proxy {{ $labels.proxy }}"
          description: "These sessions of port 6450 have state that cannot move. `mysqlha switchover --dry-run` names them."
          runbook: docs/operation/runbook.md#mysqlhasessionspinned

      - alert: MysqlhaRebootStopped
        expr: max by (cluster) (mysqlha_alarm{code="reboot-stopped"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: a node has not returned from a rolling reboot"
          description: "No other node is rebooted meanwhile. 'mysqlha status' names it; check its machine."
          runbook: docs/operation/runbook.md#mysqlharebootstopped

      - alert: MysqlhaLinkBroken
        expr: max by (cluster) (mysqlha_alarm{code="link"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the link to the old server has a problem"
          description: "One side no longer follows the other, or rows differ. 'mysqlha status' has the remedy."
          runbook: docs/operation/runbook.md#mysqlhalinkbroken

      - alert: MysqlhaStandbyBroken
        expr: max by (cluster) (mysqlha_alarm{code="standby"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: a standby has a problem"
          description: "A standby or a former primary does not follow, or rows differ. 'mysqlha standby status' has the remedy."
          runbook: docs/operation/runbook.md#mysqlhastandbybroken

      - alert: MysqlhaBackupsFail
        expr: max by (cluster, member) (mysqlha_member_alarm{code="backups"}) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} reports a problem of the backups"
          description: "They are behind, damaged or not proved. 'mysqlha status' has the cause."
          runbook: docs/operation/runbook.md#mysqlhabackupsfail

      - alert: MysqlhaRootDiskLow
        expr: max by (cluster, member) (mysqlha_member_alarm{code="root-disk"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The root disk of {{ $labels.member }} is nearly full"
          description: "Updates and logs will fail. Free some space, or enlarge the disk."
          runbook: docs/operation/runbook.md#mysqlharootdisklow

      - alert: MysqlhaMemoryLow
        expr: max by (cluster, member) (mysqlha_member_alarm{code="memory"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} has little memory left"
          description: "The kernel may kill mysqld. Lower innodb_buffer_pool_size, or add memory."
          runbook: docs/operation/runbook.md#mysqlhamemorylow

      - alert: MysqlhaRebootNeeded
        expr: time() - max by (cluster, member) (mysqlha_member_needs_reboot_timestamp_seconds != 0) > 8 * 86400
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} has needed a reboot for over a week"
          description: "Installed updates are not in effect. Start a rolling reboot, or set a maintenance window."
          runbook: docs/operation/runbook.md#mysqlharebootneeded

      - alert: MysqlhaPaused
        expr: max by (cluster) (mysqlha_paused) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: automatic failover has been paused for an hour"
          description: "If the leader fails, no other node takes over. 'mysqlha history --audit' shows who paused it; 'mysqlha resume' ends the pause."
          runbook: docs/operation/runbook.md#mysqlhapaused

      - alert: MysqlhaLeaseShort
        expr: mysqlha_lease_seconds / mysqlha_lease_length_seconds < 0.5 and (mysqlha_leader == 1 or mysqlha_standby_leader == 1)
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The leader {{ $labels.instance }} renews its lease late"
          description: "Its machine, the controller's, or the network between them is slow. If the lease expires, the leader stops and another node takes over."
          runbook: docs/operation/runbook.md#mysqlhaleaseshort

      - alert: MysqlhaClientsRefused
        expr: >-
          sum by (cluster, instance) (
          increase(mysqlha_proxy_turned_away_total[5m]) + increase(mysqlha_proxy_waited_in_vain_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The proxy of {{ $labels.instance }} refused {{ $value | humanize }} clients in five minutes"
          description: "There was no server for them, or the proxy had reached its limit: compare mysqlha_proxy_clients and mysqlha_proxy_max_clients."
          runbook: docs/operation/runbook.md#mysqlhaclientsrefused

      - alert: MysqlhaWebhookGivenUp
        expr: >-
          sum by (cluster, instance) (
          increase(mysqlha_events_total{event="webhooks_given_up"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not deliver {{ $value | humanize }} events to a webhook in 15 minutes"
          description: "The receiver rejected them, or did not answer for an hour. The agent's log has the receiver's host, the event and the answer."
          runbook: docs/operation/runbook.md#mysqlhawebhookgivenup

      - alert: MysqlhaTransactionsArchived
        expr: max by (cluster) (mysqlha_archived_transactions) > min_over_time((max by (cluster) (mysqlha_archived_transactions))[15m:15s])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: transactions that no other node had were archived"
          description: "Usually no client was told that they were committed. 'mysqlha history' names the node and the archive, which mysqlbinlog reads. Decide whether to enter any of them again."
          runbook: docs/operation/runbook.md#mysqlhatransactionsarchived

      - alert: MysqlhaFailover
        expr: max by (cluster) (increase(mysqlha_leader_changes_total{kind="failover",outcome="established"}[10m])) > 0
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.cluster }}: a failover took place"
          description: "It is complete. 'mysqlha history' shows the reason and the duration. Check that the old leader is a follower again."
          runbook: docs/operation/runbook.md#mysqlhafailover

      - alert: MysqlhaSwitchoverDropped
        expr: max by (cluster) (increase(mysqlha_leader_changes_total{kind="switchover",outcome=~"dropped|abandoned"}[10m])) > 0
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.cluster }}: a switchover was dropped"
          description: "'mysqlha history' and 'mysqlha switchover --dry-run' show the reasons."
          runbook: docs/operation/runbook.md#mysqlhaswitchoverdropped
