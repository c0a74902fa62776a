# promtool test rules packaging/monitoring/alerts_test.yml
#
# Series have a value each minute. Most tests list all alerts that fire, so a second alert for one cause fails them.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: notices and silenced findings raise nothing
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="notice"}', values: 1x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 0x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="notice"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="split-brain", level="silenced"}', values: 1x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="db1", role="member"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: each problem has its alert, and none hides another
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 4x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="running-out", level="warning"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="clients-wait", level="warning", node="db1"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="disk-full", level="critical", node="db2"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="silent", level="warning", node="db3"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", rule="running-out"}', value: 1 }
          - { labels: '{alertname="GaleraWarning", rule="clients-wait", node="db1"}', value: 1 }
          - { labels: '{alertname="GaleraCritical", rule="disk-full", node="db2"}', value: 1 }
          - { labels: '{alertname="GaleraNoCrashSurvived"}', value: 1 }

  - name: a lock after a planned restart is not blamed on missing nodes
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 0 0 1x18 }
      - { series: 'galeratop_findings{cluster="shop", rule="silent", level="warning", node="db3"}', values: 1 1 stale }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning"}', values: 1 1 stale }
      - { series: 'galeratop_problem{cluster="shop", rule="clients-wait", level="warning", node="db1"}', values: _ _ 1x18 }
    promql_expr_test:
      - eval_time: 1m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 2m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", rule="clients-wait", node="db1"}', value: 1 }

  - name: the return of a node raises no other alert, and a later absence with a margin is a plain warning
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x5 0x3 1x10 }
      - { series: 'galeratop_problem{cluster="shop", rule="silent", level="warning", node="db3"}', values: 1x5 stale _x3 1x10 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning"}', values: 1x2 stale }
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoCrashSurvived"}', value: 1 }
      - eval_time: 8m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 10m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", rule="silent", node="db3"}', value: 1 }

  - name: an absence that becomes critical replaces its warning
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="silent", level="warning", node="db3"}', values: 1 stale }
      - { series: 'galeratop_problem{cluster="shop", rule="silent", level="critical", node="db3"}', values: _ 1x19 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 0m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoCrashSurvived"}', value: 1 }
      - eval_time: 2m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", rule="silent", node="db3"}', value: 1 }

  - name: a restart of serve does not end an alert
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x2 0 1x16 }
      - { series: 'galeratop_problem{cluster="shop", rule="zombie", level="critical", node="db2"}', values: 1x2 stale 1x16 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", rule="zombie", node="db2"}', value: 1 }

  - name: what is left of an outage has its own alert
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="nobody-answers", level="critical"}', values: 1x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="db1", role="member"}', values: 0x2 1x17 }
      - { series: 'galeratop_primary_components{cluster="shop"}', values: 0x5 1x14 }
      - { series: 'galeratop_findings{cluster="shop", rule="nobody-answers", level="critical"}', values: 1x2 stale }
      - { series: 'galeratop_findings{cluster="shop", rule="no-primary", level="critical"}', values: _x3 1x2 stale }
      - { series: 'galeratop_findings{cluster="shop", rule="silent", level="critical", node="db3"}', values: _x6 1x3 stale }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraUnreachable"}', value: 1 }
      - eval_time: 5m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoPrimary"}', value: 1 }
      - eval_time: 8m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", rule="silent", node="db3"}', value: 1 }
      - eval_time: 11m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a quorum that is back raises no other alert
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="no-primary", level="critical"}', values: 1x4 stale }
      - { series: 'galeratop_findings{cluster="shop", rule="no-primary", level="critical"}', values: 1x2 stale }
      - { series: 'galeratop_primary_components{cluster="shop"}', values: 0x2 1x17 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoPrimary"}', value: 1 }
      - eval_time: 4m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a verdict that is unknown for 10 minutes fires beside a lasting warning
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="running-out", level="warning"}', values: 1x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="unknown"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 11m
        expr: count by (alertname, rule, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", rule="running-out"}', value: 1 }
          - { labels: '{alertname="GaleraWarning"}', value: 1 }

  - name: a split brain raises one alert at once, whatever comes with it and however many see it
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop", instance="a"}', values: 0 1x19 }
      - { series: 'galeratop_problem{cluster="shop", rule="split-brain", level="critical"}', values: _x1 1x19 }
      - { series: 'galeratop_up{cluster="shop", instance="a"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop", instance="a"}', values: 0+60x20 }
      - { series: 'galeratop_up{cluster="shop", instance="b"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop", instance="b"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="split-brain", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="split-brain", level="critical", instance="b"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="empty-gcomm", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-node-left", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="two-writers", level="warning", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning", instance="a"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 0m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraSplitBrain", cluster="shop"}', value: 1 }
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraSplitBrain", cluster="shop"}', value: 1 }

  - name: diverged data outlasts the split brain, and ends when its finding does
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x9 0x10 }
      - { series: 'galeratop_findings{cluster="shop", rule="founded-alone", level="critical"}', values: 1x2 stale }
      - { series: 'galeratop_problem{cluster="shop", rule="founded-alone", level="critical"}', values: 1x2 stale }
      - { series: 'galeratop_findings{cluster="shop", rule="apart", level="critical"}', values: _x3 1x6 stale }
      - { series: 'galeratop_problem{cluster="shop", rule="apart", level="critical"}', values: _x3 1x6 stale }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraSplitBrain", cluster="shop"}', value: 1 }
      - eval_time: 9m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraDataDiverged", cluster="shop"}', value: 1 }
      - eval_time: 11m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: diverged data does not hide another critical finding
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="apart", level="critical"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="apart", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="disk-full", level="critical", node="db2"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="disk-full", level="critical", node="db2"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraDataDiverged", cluster="shop"}', value: 1 }
          - { labels: '{alertname="GaleraCritical", cluster="shop"}', value: 1 }
    alert_rule_test:
      - eval_time: 3m
        alertname: GaleraCritical
        exp_alerts:
          - exp_labels: { cluster: shop, rule: disk-full, node: db2, level: critical, severity: critical }
            exp_annotations:
              summary: "shop: disk-full on db2"
              description: >-
                To see why, and what to do, run: galeratop shop

  - name: one cluster's alert does not hide another's
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_up{cluster="crm"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="crm"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="crm"}', values: 0+60x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="split-brain", level="critical"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="split-brain", level="critical"}', values: 1x20 }
      - { series: 'galeratop_verdict{cluster="crm", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="crm", rule="zombie", level="critical"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="crm", rule="zombie", level="critical"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraSplitBrain", cluster="shop"}', value: 1 }
          - { labels: '{alertname="GaleraCritical", cluster="crm"}', value: 1 }

  - name: a linked cluster's split brain is not called this one's
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="split-brain", level="critical", linked="dr"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="split-brain", level="critical", linked="dr"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", cluster="shop"}', value: 1 }

  - name: no Primary Component explains the empty balancer
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0 1x19 }
      - { series: 'galeratop_problem{cluster="shop", rule="no-primary", level="critical"}', values: _x1 1x19 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_primary_components{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-primary", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-node-left", level="critical"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 0m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 1m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoPrimary", cluster="shop"}', value: 1 }
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoPrimary", cluster="shop"}', value: 1 }

  - name: another instance sees the Primary Component
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="primary-unknown", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="primary-unknown", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_primary_components{cluster="shop", instance="b"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", cluster="shop"}', value: 1 }

  - name: no node answers
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="nobody-answers", level="critical"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="unknown"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="nobody-answers", level="critical"}', values: 1x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="db1", role="member"}', values: 0x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="r1", role="replica"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraUnreachable", cluster="shop"}', value: 1 }

  - name: one of two instances is cut off
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop", instance="a"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop", instance="a"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop", instance="a"}', values: 0+60x20 }
      - { series: 'galeratop_up{cluster="shop", instance="b"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop", instance="b"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop", instance="b"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="unknown", instance="a"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="nobody-answers", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="nobody-answers", level="critical", instance="a"}', values: 1x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="db1", role="member", instance="a"}', values: 0x20 }
      - { series: 'galeratop_node_up{cluster="shop", node="db1", role="member", instance="b"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 9m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 11m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", cluster="shop"}', value: 1 }

  - name: a balancer has no node left
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x1 1x18 }
      - { series: 'galeratop_problem{cluster="shop", rule="no-node-left", level="critical"}', values: _x2 1x18 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-node-left", level="critical"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 1m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoNodeAtBalancer", cluster="shop"}', value: 1 }

  - name: flow control names the node that asked most often
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x3 1x16 }
      - { series: 'galeratop_problem{cluster="shop", rule="flow-control", level="warning", node="db3"}', values: _x4 1x16 }
      - { series: 'galeratop_findings{cluster="shop", rule="flow-control", level="warning", node="db3"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="warning"}', values: 1x20 }
      - { series: 'galeratop_node_flow_control_paused_seconds_total{cluster="shop", node="db1"}', values: 0+30x20 }
      - { series: 'galeratop_node_flow_control_sender{cluster="shop", node="db2"}', values: 0 0 0 0 0 1 }
      - { series: 'galeratop_node_flow_control_sender{cluster="shop", node="db3"}', values: 1 1 0 1 1 0 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraFlowControl", cluster="shop"}', value: 1 }
    alert_rule_test:
      - eval_time: 5m
        alertname: GaleraFlowControl
        exp_alerts:
          - exp_labels: { cluster: shop, severity: warning }
            exp_annotations:
              summary: "shop: flow control pauses writes 50% of the time"
              description: >-
                db3 cannot keep up. To see why, press 3 in: galeratop shop

  - name: flow control without a sender
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="flow-control-unseen", level="warning"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="flow-control-unseen", level="warning"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_node_flow_control_paused_seconds_total{cluster="shop", node="db1"}', values: 0+30x20 }
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraFlowControl", cluster="shop"}', value: 1 }
    alert_rule_test:
      - eval_time: 5m
        alertname: GaleraFlowControl
        exp_alerts:
          - exp_labels: { cluster: shop, severity: warning }
            exp_annotations:
              summary: "shop: flow control pauses writes 50% of the time"
              description: >-
                No node that answers asks for it. To see why, press 3 in: galeratop shop

  - name: a standstill is critical, and nothing else
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="flow-control-standstill", level="critical", node="db3"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_node_flow_control_paused_seconds_total{cluster="shop", node="db1"}', values: 0+30x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="flow-control-standstill", level="critical", node="db3"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", cluster="shop"}', value: 1 }

  - name: what config.toml silences stays silent
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_node_flow_control_paused_seconds_total{cluster="shop", node="db1"}', values: 0+30x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="flow-control", level="silenced"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="replica-lags", level="silenced", node="r1"}', values: 1x20 }
      - { series: 'galeratop_replica_lag_seconds{cluster="shop", node="r1"}', values: 900x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a node is away for longer than a restart
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x4 1x15 }
      - { series: 'galeratop_problem{cluster="shop", rule="silent", level="warning", node="db3"}', values: _x5 1x15 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="warning"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="silent", level="warning", node="db3"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="no-crash-survived", level="warning"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 4m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraNoCrashSurvived", cluster="shop"}', value: 1 }

  - name: two writers
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x4 1x15 }
      - { series: 'galeratop_problem{cluster="shop", rule="two-writers", level="warning"}', values: _x5 1x15 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="warning"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="two-writers", level="warning"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 4m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraTwoWriters", cluster="shop"}', value: 1 }

  - name: a replica's data is old
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="replica-lags", level="warning", node="r1"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="warning"}', values: 1x20 }
      - { series: 'galeratop_replica_lag_seconds{cluster="shop", node="r1"}', values: 600x20 }
      - { series: 'galeratop_replica_lag_seconds{cluster="shop", node="r2"}', values: 2x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraReplicaDataOld", cluster="shop"}', value: 1 }
    alert_rule_test:
      - eval_time: 6m
        alertname: GaleraReplicaDataOld
        exp_alerts:
          - exp_labels: { cluster: shop, node: r1, severity: warning }
            exp_annotations:
              summary: "shop: r1 is 10m 0s behind"
              description: >-
                Its readers get old data, and a failover to it would lose writes. To see why, run: galeratop shop

  - name: a broken link explains the old data
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_problem{cluster="shop", rule="link-broken", level="critical", node="r1"}', values: 1x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="link-broken", level="critical", node="r1"}', values: 1x20 }
      - { series: 'galeratop_replica_lag_seconds{cluster="shop", node="r1"}', values: 600x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraCritical", cluster="shop"}', value: 1 }

  - name: a warning that comes back is one alert, which ends with its problem
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0 1x5 0x13 }
      - { series: 'galeratop_problem{cluster="shop", rule="rejects-queries", level="warning", node="db1"}', values: _ 1x5 stale }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="warning"}', values: 1 1 0 1 0 1 0x14 }
      - { series: 'galeratop_findings{cluster="shop", rule="rejects-queries", level="warning", node="db1"}', values: 1 1 stale 1 stale 1 stale }
    promql_expr_test:
      - eval_time: 0m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 2m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", cluster="shop"}', value: 1 }
      - eval_time: 4m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleraWarning", cluster="shop"}', value: 1 }
      - eval_time: 8m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
    alert_rule_test:
      - eval_time: 3m
        alertname: GaleraWarning
        exp_alerts:
          - exp_labels: { cluster: shop, rule: rejects-queries, node: db1, level: warning, severity: warning }
            exp_annotations:
              summary: "shop: rejects-queries on db1"
              description: >-
                To see why, and what to do, run: galeratop shop

  - name: a planned restart raises nothing, even when its finding is critical
    interval: 1m
    input_series:
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="critical"}', values: 1x20 }
      - { series: 'galeratop_findings{cluster="shop", rule="silent", level="critical", node="db3"}', values: 1x20 }
    promql_expr_test:
      - eval_time: 15m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: a serve that is older than the rules is not trusted
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleratopDown", cluster="shop"}', value: 1 }

  - name: the snapshot is stale
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1 0x19 }
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0+60x20 }
      - { series: 'galeratop_verdict{cluster="shop", level="unknown"}', values: 0 1x19 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleratopDown", cluster="shop"}', value: 1 }

  - name: one cluster's serve is gone, and one of another's two
    interval: 1m
    input_series:
      - { series: 'galeratop_up{cluster="shop"}', values: 1 stale }
      - { series: 'galeratop_problems{cluster="shop"}', values: 0x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="shop"}', values: 0 stale }
      - { series: 'galeratop_up{cluster="crm", instance="a"}', values: 1x20 }
      - { series: 'galeratop_problems{cluster="crm", instance="a"}', values: 0x20 }
      - { series: 'galeratop_snapshot_timestamp_seconds{cluster="crm", instance="a"}', values: 0+60x20 }
      - { series: 'galeratop_up{cluster="crm", instance="b"}', values: 1 stale }
      - { series: 'galeratop_problems{cluster="crm", instance="b"}', values: 0x20 }
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleratopDown", cluster="shop"}', value: 1 }

  - name: serve has never made a snapshot
    interval: 1m
    input_series:
      - { series: galeratop_up, values: 0x20 }
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="GaleratopDown"}', value: 1 }
