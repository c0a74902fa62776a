# Alert rules for the metrics of galeratop serve. The manual's metrics.md describes them.
#
# serve decides when an incident begins and ends, by the times in its config.toml. It leaves out blips and planned work. An alert
# outlasts its finding by two minutes, so that trouble which comes back does not page again.
#
# One cause raises one alert: a rule is held back by the firing alerts that explain it. Those stand before it, so keep all rules in
# one group, and keep their order. Several instances of serve for one cluster raise one alert too.
groups:
  - name: galeratop
    interval: 10s
    rules:
      # An older serve has no galeratop_incident. Its verdict must then have lasted for two minutes.
      - record: galeratop:incident
        expr: |
          group by (cluster, level) (galeratop_incident == 1)
          or group by (cluster, level) (galeratop_verdict{level=~"warning|critical"} == 1)
          and on (cluster) min_over_time(max by (cluster) (galeratop_verdict{level=~"warning|critical"})[2m:10s]) == 1
          unless on (cluster) galeratop_incident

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
          group by (cluster) (galeratop_findings{rule=~"no-primary|primary-unknown", level="critical", linked=""})
          and on (cluster) galeratop:incident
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
        expr: |
          group by (cluster) (last_over_time(galeratop_findings{rule="no-node-left", level="critical", linked=""}[2m]))
          and on (cluster) galeratop:incident
          unless on (cluster) last_over_time(ALERTS{alertstate="firing", alertname=~"Galera(SplitBrain|NoPrimary|Unreachable)"}[2m])
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: a load balancer has no node left"
          description: >-
            Its clients cannot connect. To see which it is, and why each node is out, run: galeratop {{ $labels.cluster }}

      - alert: GaleraCritical
        expr: |
          group by (cluster) (galeratop:incident{level="critical"})
          and on (cluster) last_over_time(galeratop_findings{level="critical", rule!~"apart|nobody-answers"}[2m])
          unless on (cluster) last_over_time(
            ALERTS{alertstate="firing", alertname=~"Galera(SplitBrain|NoPrimary|Unreachable|NoNodeAtBalancer)"}[2m]
          )
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the verdict is critical"
          description: >-
            Findings:
            {{- range printf "group by (rule, node) (galeratop_findings{cluster=%q, level='critical'})" $labels.cluster
            | query | sortByLabel "rule" }} {{ .Labels.rule }}{{ with .Labels.node }} on {{ . }}{{ end }};{{ end }}
            run: galeratop {{ $labels.cluster }}

      # Pauses come in bursts, which a share of the last second would miss.
      - alert: GaleraFlowControl
        expr: |
          max by (cluster) (rate(galeratop_node_flow_control_paused_seconds_total[2m]))
          and on (cluster) last_over_time(galeratop_findings{rule=~"flow-control|flow-control-standstill|flow-control-unseen", level=~"warning|critical", linked=""}[2m])
          and on (cluster) galeratop:incident
          unless on (cluster) last_over_time(ALERTS{alertstate="firing", alertname="GaleraCritical"}[2m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: flow control pauses writes {{ $value | humanizePercentage }} of the time"
          description: >-
            {{ with printf "topk(1, avg_over_time(galeratop_node_flow_control_sender{cluster=%q}[5m]) > 0)" $labels.cluster | query -}}
            {{ . | first | label "node" }} cannot keep up.{{ else }}No node that answers asks for it.{{ end }}
            To see why, press 3 in: galeratop {{ $labels.cluster }}

      # A cluster that is built that way, such as one of two nodes, has only a notice.
      - alert: GaleraNoCrashSurvived
        expr: |
          group by (cluster) (last_over_time(galeratop_findings{rule=~"no-crash-survived|last-survivor", level="warning", linked=""}[2m]))
          and on (cluster) galeratop:incident
          unless on (cluster) last_over_time(ALERTS{alertstate="firing", alertname=~"Galera.+", severity="critical"}[2m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: one more crash would stop all writes"
          description: >-
            Bring the missing nodes back, and stop no other until then. Run: galeratop recover {{ $labels.cluster }}

      - alert: GaleraTwoWriters
        expr: |
          group by (cluster) (last_over_time(galeratop_findings{rule="two-writers", level="warning", linked=""}[2m]))
          and on (cluster) galeratop:incident
          unless on (cluster) last_over_time(ALERTS{alertstate="firing", alertname="GaleraSplitBrain"}[2m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the load balancers send writes to more than one node"
          description: >-
            Transactions that change the same rows on two nodes fail with deadlock errors. To see who writes where, run:
            galeratop {{ $labels.cluster }}

      - alert: GaleraReplicaDataOld
        expr: |
          max by (cluster, node) (galeratop_replica_lag_seconds) > 300
          and on (cluster) galeratop:incident
          unless on (cluster) galeratop_findings{rule="replica-lags", level="silenced"}
          unless on (cluster, node) (
            galeratop_findings{level="critical"} and on (cluster) ALERTS{alertstate="firing", alertname="GaleraCritical"}
          )
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.node }} is {{ $value | humanizeDuration }} behind"
          description: >-
            Its readers get old data, and a failover to it would lose writes. To see why, run: galeratop {{ $labels.cluster }}

      # All that is not well and has no alert yet. That includes a verdict that moves between critical and warning.
      - alert: GaleraWarning
        expr: |
          (
            group by (cluster) (max_over_time(galeratop_verdict{level=~"warning|critical"}[2m]) == 1) and on (cluster) galeratop:incident
            or group by (cluster) (min_over_time(galeratop_verdict{level="unknown"}[10m]) == 1 and galeratop_verdict offset 10m)
          )
          and on (cluster) galeratop_up == 1
          unless on (cluster) last_over_time(ALERTS{alertname=~"Galera.+", alertname!="GaleraWarning"}[2m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the verdict is not OK"
          description: >-
            {{ with printf "group by (rule, node) (galeratop_findings{cluster=%q, level=~'warning|critical'})" $labels.cluster
            | query | sortByLabel "rule" }}Findings:{{ range . }} {{ .Labels.rule }}{{ with .Labels.node }} on {{ . }}{{ end }};{{ end }}
            {{- else }}An instance of galeratop serve cannot tell, or a node is not Synced;{{ end }}
            run: galeratop {{ $labels.cluster }}

      # A cluster is missed for a day after its last snapshot. Without any cluster, the alert has no name for one.
      - alert: GaleratopDown
        expr: |
          (group by (cluster) (last_over_time(galeratop_snapshot_timestamp_seconds[1d])) unless on (cluster) galeratop_up == 1)
          or absent_over_time(galeratop_snapshot_timestamp_seconds[1d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ with $labels.cluster }}{{ . }}: {{ end }}galeratop serve is stale or absent"
          description: >-
            No other Galera alert can fire, and those that were firing have ended without being cured. On its host, run:
            systemctl status 'galeratop-serve@*'
