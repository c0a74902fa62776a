# Alert rules for the metrics of galeratop serve. The manual's metrics.md describes them.
#
# serve decides which problems fire, by the times in its config.toml. It leaves out blips, planned work, and what follows
# from another problem. Each problem raises one alert, also if several instances of serve report it.
#
# The alerts read the records above them, so keep all rules in one group, and keep their order.
groups:
  - name: galeratop
    interval: 10s
    rules:
      - record: galeratop:incident
        expr: group by (cluster, level) (galeratop_incident == 1)

      # The problems that fire; the minute bridges a restart of serve. What is still critical after an outage counts too,
      # because its problem keeps the first rule, whose alert has ended.
      - record: galeratop:problem
        expr: |
          group by (cluster, rule, node, level, linked) (
            last_over_time(galeratop_problem[1m])
            or galeratop_findings{level="critical"} and on (cluster, instance) (
              galeratop_problem{rule=~"split-brain|founded-alone|apart|no-primary|primary-unknown|nobody-answers", linked=""}
              unless on (cluster, instance, rule) galeratop_findings
            )
          )

      # The problems that leave no margin for another crash. serve holds no-crash-survived back while an absence fires. An
      # absence stays here until it is resolved, so that the node's return raises no other alert.
      - record: galeratop:problem_without_margin
        expr: |
          galeratop:problem{rule=~"no-crash-survived|last-survivor", level="warning", linked=""}
          or galeratop:problem{rule=~"silent|dropped|disconnected|not-joined|join-fails|start-fails", level="warning", linked=""}
          and on (cluster) (
            galeratop_findings{rule=~"no-crash-survived|last-survivor", level="warning", linked=""}
            or galeratop:problem_without_margin
          )

      - alert: GaleraSplitBrain
        expr: group by (cluster) (galeratop_findings{rule=~"split-brain|founded-alone", level="critical", linked=""})
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: split brain, several sides accept writes"
          description: >-
            Each side takes writes that the others never see. Restart nothing. Send all clients to one side, then run:
            galeratop recover {{ $labels.cluster }}

      - alert: GaleraDataDiverged
        expr: group by (cluster) (galeratop_findings{rule="apart", level="critical", linked=""})
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the nodes' data has diverged"
          description: >-
            A split brain has left different rows behind, even if all nodes say Synced. Start no stopped node. Run:
            galeratop recover {{ $labels.cluster }}

      - alert: GaleraNoPrimary
        expr: |
          group by (cluster) (galeratop:problem{rule=~"no-primary|primary-unknown", level="critical", linked=""})
          unless on (cluster) galeratop_primary_components > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: no Primary Component, the nodes that answer refuse all queries"
          description: >-
            Do not bootstrap by hand: a node that does not answer may still be Primary. Run: galeratop recover {{ $labels.cluster }}

      - alert: GaleraUnreachable
        expr: max by (cluster) (galeratop_node_up{role="member"}) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: no node answers galeratop"
          description: >-
            The cluster is down, or galeratop is cut off or locked out. To see which, run: galeratop check {{ $labels.cluster }}

      - alert: GaleraNoNodeAtBalancer
        expr: group by (cluster) (galeratop:problem{rule="no-node-left", level="critical", linked=""})
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: a load balancer has no node left"
          description: >-
            Its clients cannot connect. To see which it is, and why each node is out, run: galeratop {{ $labels.cluster }}

      # All other critical problems. That includes a lost quorum which another instance of serve contradicts.
      - alert: GaleraCritical
        expr: |
          galeratop:problem{level="critical"}
          unless galeratop:problem{rule=~"split-brain|founded-alone|apart|no-primary|primary-unknown|nobody-answers|no-node-left", linked=""}
          or galeratop:problem{rule=~"no-primary|primary-unknown", level="critical"}
          and on (cluster, rule) galeratop_findings
          and on (cluster) galeratop_primary_components > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $labels.cluster }}: {{ $labels.rule }}{{ with $labels.node }} on {{ . }}{{ end }}{{ with $labels.linked }} in {{ . }}{{ end }}
          description: "To see why, and what to do, run: galeratop {{ $labels.cluster }}"

      # Pauses come in bursts, which a share of the last second would miss. Without a rate, the alert still fires.
      - alert: GaleraFlowControl
        expr: |
          (max by (cluster) (rate(galeratop_node_flow_control_paused_seconds_total[2m])) or 0 * group by (cluster) (galeratop:problem))
          and on (cluster) galeratop:problem{rule=~"flow-control|flow-control-standstill|flow-control-unseen", level="warning", linked=""}
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: flow control pauses writes {{ $value | humanizePercentage }} of the time"
          description: >-
            {{ with printf "topk(1, avg_over_time(galeratop_node_flow_control_sender{cluster=%q}[5m]) > 0)" $labels.cluster | query -}}
            {{ . | first | label "node" }} cannot keep up.{{ else }}No node that answers asks for it.{{ end }}
            To see why, press 3 in: galeratop {{ $labels.cluster }}

      # A cluster that is built that way, such as one of two nodes, has only a notice.
      - alert: GaleraNoCrashSurvived
        expr: group by (cluster) (galeratop:problem_without_margin)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: one more crash would stop all writes"
          description: >-
            Bring the missing nodes back, and stop no other until then. Run: galeratop recover {{ $labels.cluster }}

      - alert: GaleraTwoWriters
        expr: group by (cluster) (galeratop:problem{rule="two-writers", level="warning", linked=""})
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the load balancers send writes to more than one node"
          description: >-
            Transactions that change the same rows on two nodes fail with deadlock errors. To see who writes where, run:
            galeratop {{ $labels.cluster }}

      # A smaller lag is left to GaleraWarning, and a replica with a critical problem to GaleraCritical.
      - alert: GaleraReplicaDataOld
        expr: |
          max by (cluster, node) (galeratop_replica_lag_seconds) > 300
          and on (cluster) galeratop:problem
          unless on (cluster) galeratop_findings{rule="replica-lags", level="silenced"}
          unless on (cluster, node) galeratop:problem{level="critical"}
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.node }} is {{ $value | humanizeDuration }} behind"
          description: >-
            Its readers get old data, and a failover to it would lose writes. To see why, run: galeratop {{ $labels.cluster }}

      # All other warnings, and a verdict that has been unknown for 10 minutes although a member answers.
      - alert: GaleraWarning
        expr: |
          galeratop:problem{level="warning"}
          unless galeratop:problem{rule=~"flow-control|flow-control-standstill|flow-control-unseen|two-writers|nobody-answers", linked=""}
          unless galeratop:problem_without_margin
          unless (
            galeratop:problem{rule=~"replica-lags|link-stopped|link-broken|link-connecting"}
            and on (cluster, node) last_over_time(ALERTS{alertname="GaleraReplicaDataOld"}[4m])
          )
          or group by (cluster) (min_over_time(galeratop_verdict{level="unknown"}[10m]) == 1 and galeratop_verdict offset 10m)
          and on (cluster) galeratop_up == 1
          unless on (cluster) max by (cluster) (galeratop_node_up{role="member"}) == 0
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $labels.cluster }}: {{ or $labels.rule "the verdict is unknown" }}
            {{- with $labels.node }} on {{ . }}{{ end }}{{ with $labels.linked }} in {{ . }}{{ end }}
          description: "To see why, and what to do, run: galeratop {{ $labels.cluster }}"

      # A cluster is missed for a day after its last snapshot. Without any cluster, the alert has no name for one.
      # A serve without galeratop_problems is older than these rules, and could raise none of their alerts.
      - alert: GaleratopDown
        expr: |
          group by (cluster) (last_over_time(galeratop_snapshot_timestamp_seconds[1d]))
          unless on (cluster) (galeratop_up == 1 and on (cluster, instance) galeratop_problems)
          or absent_over_time(galeratop_snapshot_timestamp_seconds[1d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}galeratop serve is stale, absent or outdated"
          description: >-
            No other Galera alert can fire, and those that were firing have ended without being cured. On its host, run:
            systemctl status 'galeratop-serve@*'
