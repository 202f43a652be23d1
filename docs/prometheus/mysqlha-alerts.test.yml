# promtool test rules mysqlha-alerts.test.yml: each alert fires when it has to, and not before or after. ./test Promtool runs it.
rule_files: [mysqlha-alerts.yml]
evaluation_interval: 5s

tests:
  - name: 'MysqlhaNoLeader: no node leads for a quarter of a minute; a moment of it is a failover'
    interval: 5s
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="no-leader"}'
        values: '0x3 1x10 0x10'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="no-leader"}'
        values: '1x30'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 20s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 45s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 75s
  - name: 'MysqlhaNoLeader: a failover of ten seconds is none of it'
    interval: 5s
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="no-leader"}'
        values: '0x3 1x30'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="no-leader"}'
        values: '1x4 1 0x30'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 20s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNoLeader",alertstate="firing"})'
        eval_time: 60s
  - name: 'MysqlhaNoQuorum: one node is alone'
    interval: 5s
    input_series:
      - series: 'mysqlha_election_status{instance="a",cluster="p"}'
        values: '3x30'
      - series: 'mysqlha_election_status{instance="b",cluster="p"}'
        values: '3 2x30'
    promql_expr_test:
      - expr: 'count by (instance,cluster) (ALERTS{alertname="MysqlhaNoQuorum",alertstate="firing"})'
        eval_time: 10s
      - expr: 'count by (instance,cluster) (ALERTS{alertname="MysqlhaNoQuorum",alertstate="firing"})'
        eval_time: 30s
        exp_samples:
          - { labels: '{instance="b",cluster="p"}', value: 1 }
  - name: 'MysqlhaWritesWait: when no node sees commits any more'
    interval: 5s
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="writes-wait"}'
        values: '1x30'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="no-leader"}'
        values: '0x8 1x20'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaWritesWait",alertstate="firing"})'
        eval_time: 40s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaWritesWait",alertstate="firing"})'
        eval_time: 70s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaFailoverImpossible: no promises enough; a pause is another matter'
    interval: 5s
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="no-failover"}'
        values: '1x60'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="no-failover"}'
        values: '0x6 1x60'
      - series: 'mysqlha_paused{instance="a",cluster="p"}'
        values: '0x30 1x30'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailoverImpossible",alertstate="firing"})'
        eval_time: 60s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailoverImpossible",alertstate="firing"})'
        eval_time: 120s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailoverImpossible",alertstate="firing"})'
        eval_time: 170s
  - name: 'MysqlhaFollowerLagging: one follower is behind, and says when it is not'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_lag_seconds{instance="a",cluster="p",member="n2"}'
        values: '40x20 1x20'
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="lagging"}'
        values: '1x20 0x20'
      - series: 'mysqlha_member_lag_seconds{instance="a",cluster="p",member="n3"}'
        values: '2x40'
    promql_expr_test:
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaFollowerLagging",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaFollowerLagging",alertstate="firing"})'
        eval_time: 90s
        exp_samples:
          - { labels: '{cluster="p",member="n2"}', value: 1 }
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaFollowerLagging",alertstate="firing"})'
        eval_time: 130s
  - name: 'MysqlhaFollowerNotReceiving: a node that is cut off does not hide it'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="not-following"}'
        values: '1x30'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n2",code="not-following"}'
        values: '0x30'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFollowerNotReceiving",alertstate="firing"})'
        eval_time: 20s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFollowerNotReceiving",alertstate="firing"})'
        eval_time: 40s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaMemberGone: gone for all, not for one that is cut off'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="member-gone"}'
        values: '0x3 1x30'
      - series: 'mysqlha_member_alarm{instance="c",cluster="p",member="n2",code="member-gone"}'
        values: '0x3 1x30'
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n3",code="member-gone"}'
        values: '0x30'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n3",code="member-gone"}'
        values: '1x30'
    promql_expr_test:
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaMemberGone",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaMemberGone",alertstate="firing"})'
        eval_time: 70s
        exp_samples:
          - { labels: '{cluster="p",member="n2"}', value: 1 }
  - name: 'MysqlhaAgentDown: an agent that does not answer'
    interval: 5s
    input_series:
      - series: 'up{job="mysqlha",instance="a",cluster="p"}'
        values: '1x3 0x30'
    promql_expr_test:
      - expr: 'count by (cluster,instance,job) (ALERTS{alertname="MysqlhaAgentDown",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster,instance,job) (ALERTS{alertname="MysqlhaAgentDown",alertstate="firing"})'
        eval_time: 60s
        exp_samples:
          - { labels: '{cluster="p",instance="a",job="mysqlha"}', value: 1 }
  - name: 'MysqlhaAgentDown: not in the 15 minutes of a rolling reboot'
    interval: 1m
    input_series:
      - series: 'up{job="mysqlha",instance="a",cluster="p"}'
        values: '1 0x20'
      - series: 'mysqlha_info{instance="a",cluster="p",member_id="1a"}'
        values: '1 stale'
      - series: 'mysqlha_member_planned_work{instance="b",cluster="p",member_id="1a"}'
        values: '1x15 0x5'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaAgentDown",alertstate="firing"})'
        eval_time: 120s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaAgentDown",alertstate="firing"})'
        eval_time: 900s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaAgentDown",alertstate="firing"})'
        eval_time: 1020s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaDiskFull: at once'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="disk-full"}'
        values: '_x3 1x10'
    promql_expr_test:
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaDiskFull",alertstate="firing"})'
        eval_time: 10s
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaDiskFull",alertstate="firing"})'
        eval_time: 20s
        exp_samples:
          - { labels: '{cluster="p",member="n2"}', value: 1 }
  - name: 'MysqlhaUnguarded: a guard that is not there'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="unguarded"}'
        values: '1x30'
    promql_expr_test:
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaUnguarded",alertstate="firing"})'
        eval_time: 5s
      - expr: 'count by (cluster,member) (ALERTS{alertname="MysqlhaUnguarded",alertstate="firing"})'
        eval_time: 20s
        exp_samples:
          - { labels: '{cluster="p",member="n2"}', value: 1 }
  - name: 'MysqlhaMemberProblem: what stays; what has an alert of its own, or passes by itself, is none'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_problem{instance="a",cluster="p",member="n2",code="applier-error"}'
        values: '1x100'
      - series: 'mysqlha_member_problem{instance="a",cluster="p",member="n2",code="disk-full"}'
        values: '1x100'
      - series: 'mysqlha_member_problem{instance="a",cluster="p",member="n3",code="catching-up"}'
        values: '1x100'
      - series: 'mysqlha_member_problem{instance="a",cluster="p",member="n3",code="maintenance"}'
        values: '1x100'
    promql_expr_test:
      - expr: 'count by (cluster,code,member) (ALERTS{alertname="MysqlhaMemberProblem",alertstate="firing"})'
        eval_time: 200s
      - expr: 'count by (cluster,code,member) (ALERTS{alertname="MysqlhaMemberProblem",alertstate="firing"})'
        eval_time: 400s
        exp_samples:
          - { labels: '{cluster="p",code="applier-error",member="n2"}', value: 1 }
  - name: 'MysqlhaPaused: an hour'
    interval: 1m
    input_series:
      - series: 'mysqlha_paused{instance="a",cluster="p"}'
        values: '1x100'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaPaused",alertstate="firing"})'
        eval_time: 30m
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaPaused",alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaLeaseShort: the leader only, and not once'
    interval: 5s
    input_series:
      - series: 'mysqlha_lease_seconds{instance="a",cluster="p"}'
        values: '0.9 0.4 0.9 0.4x30'
      - series: 'mysqlha_lease_length_seconds{instance="a",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_leader{instance="a",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_lease_seconds{instance="b",cluster="p"}'
        values: '0x40'
      - series: 'mysqlha_lease_length_seconds{instance="b",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_leader{instance="b",cluster="p"}'
        values: '0x40'
    promql_expr_test:
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaLeaseShort",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaLeaseShort",alertstate="firing"})'
        eval_time: 60s
        exp_samples:
          - { labels: '{cluster="p",instance="a"}', value: 1 }
  - name: 'MysqlhaLeaseShort: the leader of a standby too'
    interval: 5s
    input_series:
      - series: 'mysqlha_lease_seconds{instance="a",cluster="p"}'
        values: '0.9 0.4 0.9 0.4x30'
      - series: 'mysqlha_lease_length_seconds{instance="a",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_standby_leader{instance="a",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_lease_seconds{instance="b",cluster="p"}'
        values: '0x40'
      - series: 'mysqlha_lease_length_seconds{instance="b",cluster="p"}'
        values: '1x40'
      - series: 'mysqlha_standby_leader{instance="b",cluster="p"}'
        values: '0x40'
    promql_expr_test:
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaLeaseShort",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaLeaseShort",alertstate="firing"})'
        eval_time: 60s
        exp_samples:
          - { labels: '{cluster="p",instance="a"}', value: 1 }
  - name: 'MysqlhaSessionsClosed: the first and later sessions of a reason, but not those that the server ended'
    interval: 1m
    input_series:
      - series: 'mysqlha_sessions_clients{cluster="p",instance="a",proxy="web"}'
        values: '9x40'
      - series: 'mysqlha_sessions_closed_total{cluster="p",instance="a",proxy="web",reason="xa"}'
        values: '_x20 1x20'
      - series: 'mysqlha_sessions_closed_total{cluster="p",instance="a",proxy="web",reason="user-lock"}'
        values: '4x19 5x20'
      - series: 'mysqlha_sessions_closed_total{cluster="p",instance="a",proxy="web",reason="ended-by-server"}'
        values: '1+1x40'
    promql_expr_test:
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsClosed",alertstate="firing"})'
        eval_time: 1m
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsClosed",alertstate="firing"})'
        eval_time: 19m
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsClosed",alertstate="firing"})'
        eval_time: 21m
        exp_samples:
          - { labels: '{cluster="p",proxy="web"}', value: 2 }
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsClosed",alertstate="firing"})'
        eval_time: 36m
  - name: 'MysqlhaSessionsClosed: old counts that another leader reports raise no alert'
    interval: 1m
    input_series:
      - series: 'mysqlha_sessions_clients{cluster="p",instance="a",proxy="web"}'
        values: '9x19 stale'
      - series: 'mysqlha_sessions_clients{cluster="p",instance="b",proxy="web"}'
        values: '_x20 9x5'
      - series: 'mysqlha_sessions_closed_total{cluster="p",instance="a",proxy="web",reason="xa"}'
        values: '4x19 stale'
      - series: 'mysqlha_sessions_closed_total{cluster="p",instance="b",proxy="web",reason="xa"}'
        values: '_x20 4x5'
    promql_expr_test:
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsClosed",alertstate="firing"})'
        eval_time: 21m
  - name: 'MysqlhaSessionsPinned: for an hour without a break'
    interval: 1m
    input_series:
      - series: 'mysqlha_sessions_pinned{cluster="p",instance="a",proxy="web"}'
        values: '2x62 0x5'
      - series: 'mysqlha_sessions_pinned{cluster="p",instance="a",proxy="db1"}'
        values: '1x30 0 1x35'
    promql_expr_test:
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsPinned",alertstate="firing"})'
        eval_time: 59m
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsPinned",alertstate="firing"})'
        eval_time: 61m
        exp_samples:
          - { labels: '{cluster="p",proxy="web"}', value: 1 }
      - expr: 'count by (cluster,proxy) (ALERTS{alertname="MysqlhaSessionsPinned",alertstate="firing"})'
        eval_time: 64m
  - name: 'MysqlhaClientsRefused: either kind of refusal'
    interval: 5s
    input_series:
      - series: 'mysqlha_proxy_turned_away_total{instance="a",cluster="p"}'
        values: '0x100'
      - series: 'mysqlha_proxy_waited_in_vain_total{instance="a",cluster="p"}'
        values: '0x10 3x100'
      - series: 'mysqlha_proxy_turned_away_total{instance="b",cluster="p"}'
        values: '7x100'
      - series: 'mysqlha_proxy_waited_in_vain_total{instance="b",cluster="p"}'
        values: '0x100'
    promql_expr_test:
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaClientsRefused",alertstate="firing"})'
        eval_time: 45s
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaClientsRefused",alertstate="firing"})'
        eval_time: 60s
        exp_samples:
          - { labels: '{cluster="p",instance="a"}', value: 1 }
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaClientsRefused",alertstate="firing"})'
        eval_time: 450s
  - name: 'MysqlhaWebhookGivenUp: an event that was given up, for a quarter of an hour; what was before the agent was looked at is none of it'
    interval: 5s
    input_series:
      - series: 'mysqlha_events_total{instance="a",cluster="p",event="webhooks_given_up"}'
        values: '0x10 1x400'
      - series: 'mysqlha_events_total{instance="b",cluster="p",event="webhooks_given_up"}'
        values: '4x410'
      - series: 'mysqlha_events_total{instance="b",cluster="p",event="webhooks_failed"}'
        values: '0x10 9x400'
    promql_expr_test:
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaWebhookGivenUp",alertstate="firing"})'
        eval_time: 45s
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaWebhookGivenUp",alertstate="firing"})'
        eval_time: 60s
        exp_samples:
          - { labels: '{cluster="p",instance="a"}', value: 1 }
      - expr: 'count by (cluster,instance) (ALERTS{alertname="MysqlhaWebhookGivenUp",alertstate="firing"})'
        eval_time: 1000s
  - name: 'MysqlhaTransactionsArchived: more than before, whoever restarts and knows nothing for a while'
    interval: 15s
    input_series:
      - series: 'mysqlha_archived_transactions{instance="a",cluster="p"}'
        values: '4x20 6x80'
      - series: 'mysqlha_archived_transactions{instance="b",cluster="p"}'
        values: '4x5 0x3 4x12 6x80'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaTransactionsArchived",alertstate="firing"})'
        eval_time: 150s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaTransactionsArchived",alertstate="firing"})'
        eval_time: 330s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaTransactionsArchived",alertstate="firing"})'
        eval_time: 1400s
  - name: 'MysqlhaFailover: also where one agent was restarted since'
    interval: 5s
    input_series:
      - series: 'mysqlha_leader_changes_total{instance="a",cluster="p",kind="failover",outcome="established"}'
        values: '2x4 0x100'
      - series: 'mysqlha_leader_changes_total{instance="b",cluster="p",kind="failover",outcome="established"}'
        values: '1x20 2x100'
      - series: 'mysqlha_leader_changes_total{instance="b",cluster="p",kind="switchover",outcome="established"}'
        values: '0x10 1x100'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailover",alertstate="firing"})'
        eval_time: 90s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailover",alertstate="firing"})'
        eval_time: 120s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaFailover",alertstate="firing"})'
        eval_time: 900s
  - name: 'MysqlhaSwitchoverDropped: dropped, not cancelled'
    interval: 5s
    input_series:
      - series: 'mysqlha_leader_changes_total{instance="a",cluster="p",kind="switchover",outcome="cancelled"}'
        values: '0x3 1x100'
      - series: 'mysqlha_leader_changes_total{instance="a",cluster="p",kind="switchover",outcome="dropped"}'
        values: '0x20 1x100'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSwitchoverDropped",alertstate="firing"})'
        eval_time: 60s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSwitchoverDropped",alertstate="firing"})'
        eval_time: 120s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'the texts: whose follower, how far behind, and what to do'
    interval: 5s
    input_series:
      - series: 'mysqlha_member_lag_seconds{instance="a",cluster="p",member="n2"}'
        values: '90x40'
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="lagging"}'
        values: '1x40'
    alert_rule_test:
      - alertname: MysqlhaFollowerLagging
        eval_time: 2m
        exp_alerts:
          - exp_labels: { cluster: p, member: n2, severity: warning }
            exp_annotations:
              summary: "n2 is 1m 30s behind"
              description: "It has received the commits and applies them too slowly; a failover to it would wait for them. Look for long transactions, a slow disk, tables without a primary key."
              runbook: docs/operation/runbook.md#mysqlhafollowerlagging

  - name: 'MysqlhaSlowFailover: every follower is behind for a minute'
    interval: 5s
    input_series:
      - series: 'mysqlha_failover_apply_seconds{instance="a",cluster="p"}'
        values: '45x40'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSlowFailover",alertstate="firing"})'
        eval_time: 30s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSlowFailover",alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'MysqlhaDataDefect: also after the repair'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="defect"}'
        values: '0x5 1 0x5'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaDataDefect",alertstate="firing"})'
        eval_time: 4m
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaDataDefect",alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'MysqlhaNotVerified: after a week'
    interval: 5m
    input_series:
      - series: 'mysqlha_member_verified_timestamp_seconds{instance="a",cluster="p",member="n2"}'
        values: '-700000x40'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNotVerified",alertstate="firing"})'
        eval_time: 2h
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaNotVerified",alertstate="firing"})'
        eval_time: 185m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'MysqlhaNotVerified: a late pass, but not the first one after a clone'
    interval: 5m
    input_series:
      - series: 'mysqlha_member_verified_timestamp_seconds{instance="a",cluster="p",member="n2"}'
        values: '-700000x40'
      - series: 'mysqlha_member_checks_on_schedule{instance="a",cluster="p",member="n2"}'
        values: '1x40'
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n3",code="checks-late"}'
        values: '1x40'
    promql_expr_test:
      - expr: 'count by (member) (ALERTS{alertname="MysqlhaNotVerified",alertstate="firing"})'
        eval_time: 185m
        exp_samples:
          - { labels: '{member="n3"}', value: 1 }

  - name: 'MysqlhaSlowDisk: slow syncs that last'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_sync_seconds{instance="a",cluster="p",member="n2"}'
        values: '0.2x9'
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="slow-disk"}'
        values: '1x9'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSlowDisk",alertstate="firing"})'
        eval_time: 1m
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSlowDisk",alertstate="firing"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'MysqlhaCertificateExpires: a day is left'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_certificate_expiry_timestamp_seconds{instance="a",cluster="p",member="n2"}'
        values: '86400x9'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaCertificateExpires",alertstate="firing"})'
        eval_time: 1m
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaCertificateExpires",alertstate="firing"})'
        eval_time: 7m
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }

  - name: 'MysqlhaDiskFillsUp: by the forecast or by the free share'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_disk_full_seconds{instance="a",cluster="p",member="n1"}'
        values: '500000x20'
      - series: 'mysqlha_member_disk_free_bytes{instance="a",cluster="p",member="n2"}'
        values: '14x20'
      - series: 'mysqlha_member_disk_size_bytes{instance="a",cluster="p",member="n2"}'
        values: '100x20'
      - series: 'mysqlha_member_disk_full_seconds{instance="a",cluster="p",member="n3"}'
        values: '700000x20'
      - series: 'mysqlha_member_disk_free_bytes{instance="a",cluster="p",member="n3"}'
        values: '16x20'
      - series: 'mysqlha_member_disk_size_bytes{instance="a",cluster="p",member="n3"}'
        values: '100x20'
    promql_expr_test:
      - expr: 'count by (member) (ALERTS{alertname="MysqlhaDiskFillsUp",alertstate="firing"})'
        eval_time: 10m
      - expr: 'count by (member) (ALERTS{alertname="MysqlhaDiskFillsUp",alertstate="firing"})'
        eval_time: 17m
        exp_samples:
          - { labels: '{member="n1"}', value: 1 }
          - { labels: '{member="n2"}', value: 1 }
  - name: 'MysqlhaSessionsDown: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="sessions"}'
        values: '0 1x12'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n2",code="sessions"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSessionsDown",alertstate="firing"})'
        eval_time: 80s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaSessionsDown",alertstate="firing"})'
        eval_time: 100s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaRebootStopped: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="reboot-stopped"}'
        values: '0 1x12'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="reboot-stopped"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRebootStopped",alertstate="firing"})'
        eval_time: 50s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRebootStopped",alertstate="firing"})'
        eval_time: 70s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaLinkBroken: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="link"}'
        values: '0 1x12'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="link"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaLinkBroken",alertstate="firing"})'
        eval_time: 350s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaLinkBroken",alertstate="firing"})'
        eval_time: 370s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaStandbyBroken: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_alarm{instance="a",cluster="p",code="standby"}'
        values: '0 1x12'
      - series: 'mysqlha_alarm{instance="b",cluster="p",code="standby"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaStandbyBroken",alertstate="firing"})'
        eval_time: 350s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaStandbyBroken",alertstate="firing"})'
        eval_time: 370s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaBackupsFail: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="backups"}'
        values: '0 1x12'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n2",code="backups"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaBackupsFail",alertstate="firing"})'
        eval_time: 650s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaBackupsFail",alertstate="firing"})'
        eval_time: 670s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaRootDiskLow: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="root-disk"}'
        values: '0 1x12'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n2",code="root-disk"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRootDiskLow",alertstate="firing"})'
        eval_time: 350s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRootDiskLow",alertstate="firing"})'
        eval_time: 370s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaMemoryLow: one node reports it'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_alarm{instance="a",cluster="p",member="n2",code="memory"}'
        values: '0 1x12'
      - series: 'mysqlha_member_alarm{instance="b",cluster="p",member="n2",code="memory"}'
        values: '0x13'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaMemoryLow",alertstate="firing"})'
        eval_time: 350s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaMemoryLow",alertstate="firing"})'
        eval_time: 370s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
  - name: 'MysqlhaRebootNeeded: after eight days'
    interval: 1m
    input_series:
      - series: 'mysqlha_member_needs_reboot_timestamp_seconds{instance="a",cluster="p",member="n2"}'
        values: '-691140x3'
    promql_expr_test:
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRebootNeeded",alertstate="firing"})'
        eval_time: 50s
      - expr: 'count by (cluster) (ALERTS{alertname="MysqlhaRebootNeeded",alertstate="firing"})'
        eval_time: 70s
        exp_samples:
          - { labels: '{cluster="p"}', value: 1 }
