<pacemaker-result api-version="2.25" request="crm_mon --one-shot --inactive --output-as=xml --exclude=operations,failcounts,failures">
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="db1" id="1" with_quorum="true" mixed_version="false"/>
    <last_update time="Sat Dec 26 08:11:17 2026"/>
    <last_change time="Sat Dec 26 08:04:42 2026" user="root" client="cibadmin" origin="db1"/>
    <nodes_configured number="6"/>
    <resources_configured number="11" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="false" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="db1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="&lt;3.15.1" shutdown="false" expected_up="true" is_dc="true" resources_running="3" type="member"/>
    <node name="db2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="&lt;3.15.1" shutdown="false" expected_up="true" is_dc="false" resources_running="3" type="member"/>
    <node name="db3" id="3" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="&lt;3.15.1" shutdown="false" expected_up="true" is_dc="false" resources_running="2" type="member"/>
    <node name="galera-bundle-0" id="galera-bundle-0" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" shutdown="false" expected_up="false" is_dc="false" resources_running="1" type="remote" id_as_resource="galera-bundle-podman-0"/>
    <node name="galera-bundle-1" id="galera-bundle-1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" shutdown="false" expected_up="false" is_dc="false" resources_running="1" type="remote" id_as_resource="galera-bundle-podman-1"/>
    <node name="galera-bundle-2" id="galera-bundle-2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" shutdown="false" expected_up="false" is_dc="false" resources_running="1" type="remote" id_as_resource="galera-bundle-podman-2"/>
  </nodes>
  <resources>
    <bundle id="galera-bundle" type="podman" image="mariadb:pcmklatest" unique="false" managed="true" failed="false">
      <replica id="0">
        <resource id="galera" resource_agent="ocf:heartbeat:galera" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="galera-bundle-0" id="galera-bundle-0" cached="true"/>
        </resource>
        <resource id="galera-bundle-podman-0" resource_agent="ocf:heartbeat:podman" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db1" id="1" cached="true"/>
        </resource>
        <resource id="galera-bundle-0" resource_agent="ocf:pacemaker:remote" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db1" id="1" cached="true"/>
        </resource>
      </replica>
      <replica id="1">
        <resource id="galera" resource_agent="ocf:heartbeat:galera" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="galera-bundle-1" id="galera-bundle-1" cached="true"/>
        </resource>
        <resource id="galera-bundle-podman-1" resource_agent="ocf:heartbeat:podman" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db2" id="2" cached="true"/>
        </resource>
        <resource id="galera-bundle-1" resource_agent="ocf:pacemaker:remote" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db2" id="2" cached="true"/>
        </resource>
      </replica>
      <replica id="2">
        <resource id="galera" resource_agent="ocf:heartbeat:galera" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="galera-bundle-2" id="galera-bundle-2" cached="true"/>
        </resource>
        <resource id="galera-bundle-podman-2" resource_agent="ocf:heartbeat:podman" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db3" id="3" cached="true"/>
        </resource>
        <resource id="galera-bundle-2" resource_agent="ocf:pacemaker:remote" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
          <node name="db3" id="3" cached="true"/>
        </resource>
      </replica>
    </bundle>
    <resource id="ip-192.0.2.10" resource_agent="ocf:heartbeat:IPaddr2" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="db1" id="1" cached="true"/>
    </resource>
    <resource id="proxy" resource_agent="ocf:heartbeat:mysql-proxy" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="db2" id="2" cached="true"/>
    </resource>
  </resources>
  <status code="0" message="OK"/>
</pacemaker-result>
