#!/bin/bash
# Follows docs/kubernetes.md on a Kubernetes cluster of one node, with the images of packaging/container.
# The cluster has its own network without a route out, and its own mounts, processes and cgroups. It pulls no image.
# The queue managers are embedded ones on the node, behind the stand-in for IBM's library.
#
# Where no kubelet can run, the steps that need only the API server still run. The test then prints the reason,
# and exits with 200. KEEP=1 keeps its folder.
set -Eeuo pipefail
repository=$(cd "$(dirname "$0")/../.." && pwd)
PATH=$PATH:/usr/sbin
parts=$repository/packaging/test/kubernetes

if [ "${1:-}" != --inside ]; then
	cd "$repository"
	. packaging/test/lib.sh
	. "$parts/host.sh"
	run_isolated "$repository/packaging/test/kubernetes.sh" --inside
	exit
fi

for part in checks cluster images operators site changes sidecars; do
	. "$parts/$part.sh"
done
export PATH=$PWD/programs:$PWD/tools:$PATH SITUATIOND_DATA=$PWD/data no_proxy='*' NO_PROXY='*'
trap 'exit 130' INT TERM
trap 'echo "FAILED in ${FUNCNAME[*]:-main}, line $LINENO: $BASH_COMMAND" >&2' ERR
trap '[ $? = 0 ] || describe_cluster >&2' EXIT

# always STEP runs a step that needs only the API server.
always() {
	echo "--- ${SECONDS}s: ${1//_/ }"
	"$1"
	save_pod_logs
}

# on_node STEP runs a step that needs the kubelet.
on_node() {
	if [ -z "$NO_KUBELET" ]; then
		always "$1"
	fi
}

always start_control_plane
on_node start_node
on_node build_images
always a_restricted_namespace
always a_privileged_pod_is_refused
always unusual_names_are_accepted
always the_manifests_are_admitted

# These faults last while the steps of the site run, because a kubelet takes minutes to react.
on_node sidecars_get_faults

on_node a_single_deployment_runs
always the_site_replaces_a_single_deployment
on_node daemons_wait_for_their_queue_managers
on_node only_the_admin_pod_protects
on_node messages_leave_a_hanging_reader
on_node a_second_replica_crashes
on_node a_hanging_name_server_is_named
on_node a_replaced_pod_restores_the_queue

on_node sidecars_have_not_harmed_their_pods
on_node sidecars_recover

on_node an_administrator_suspends_if_the_daemon_may_not
on_node a_drain_outlasts_the_pod_and_the_queue_manager
on_node rules_and_certificates_change_without_a_restart
always a_setting_restarts_its_daemon
on_node a_member_joins_and_leaves
always a_sidecar_keeps_its_peers
on_node a_sidecar_protects_with_its_peers
on_node pods_stop_in_time
always only_secrets_have_secrets
on_node all_read_once
