# Descriptions of the keys under `system`. `npm run docs` fails unless they match the keys that the parser accepts.
compose: Path of a [Compose file](../guides/docker.md#compose-support), or a list of files to merge.
name: Name of the system in reports and quarantine files.
nodes: With `compose` or `--attach`, the services under test. Otherwise the number of nodes (default 3).
groups: "With `compose` or `--attach`, [nodes by role](../guides/node-groups.md). Each group takes the keys from `nodes` to `backup`, and `clients`, `faults` and `protocol`."
data-size: Size of the volume at `data` (default `256m`).
formed: Command that exits with 0 on the first node when the cluster works as a whole. Awaited at startup and after healing.
faketime: Path of libfaketime in the image, or `true` to search for it. By default, only runs that request clock faults search for it. It does not affect Go or statically linked programs.
maintenance: "[Maintenance](../guides/maintenance.md#your-own-store): `tasks` (commands by name), `thresholds` (log texts by name) and `snapshot-transfer` (`log`, optionally `command`)."
membership: "[Commands that replace a member](../guides/maintenance.md#member-replacement): `list` and `remove`; optionally `drain` and `stop-first: true` before removal, `files` and `add` before the restart, and `replicate` after it. `spares: true` lets the cluster [grow](../guides/maintenance.md#growth)."
client: "Required. A [protocol](clients.md), an [HTTP](../guides/http-clients.md) or [gRPC client](../guides/grpc-clients.md), or `{command: [...]}` for a [client program](../client-protocol.md)."
connection: 'How clients log in: `user`, `password`, `database` and `tls` (`true`, or `ca`, `cert`, `key`, `server-name`, `insecure`).'
data: "Data directory inside each node, for disk faults. With `compose`, it can differ by node: `{a: /data}`."
upgrade-to: Image for [rolling upgrades](../guides/maintenance.md#rolling-upgrades).
backup: The `take` and `restore` [commands](../guides/maintenance.md#backup-and-restore).
ready: "Readiness probe: an HTTP path, a TCP port, or a map with `http`, `port` and `status` (default 200), `tcp` or `command`. `within` sets the deadline (default 1m)."
primary: A [request that identifies the leader](../guides/docker.md#readiness-setup-and-leaders), a `command` that exits with 0 on the leader, or `client` to ask the client program.
setup: Commands to run once on the first node, after all nodes are ready.
workloads: Workloads that the client implements.
image: Image for every node.
build: Build context, as in Compose.
platform: Platform of the image, such as `linux/amd64`.
command: Container command. Accepts [placeholders](../guides/docker.md#one-image-for-all-nodes).
entrypoint: Container entrypoint. Accepts placeholders.
environment: Environment variables. Accepts placeholders.
env_file: Files of environment variables, whose values are [secrets](../guides/secrets.md).
ports: "Container ports that clients connect to. With `compose`, they can differ by node: `{a: 7001, b: 7002}`."
volumes: Bind mounts. For a volume per node, use `data`.
tmpfs: In-memory mounts, as in Compose.
ulimits: Resource limits, as in Compose.
user: User that runs the command.
init: Whether to run an init process.
cap_add: Additional Linux capabilities. `ALL` is rejected.
working_dir: Working directory of the command.
files: Contents of files to create, by absolute path. Accepts placeholders.
endpoints: "[Addresses of a running store](../guides/endpoints.md): `host:port`, a list, or a map by node name. A node has a list if its client uses several ports, as `redis-sentinel` does."
faults: "With `endpoints`, [faults as shell commands](../guides/endpoints.md#faults), by name. Each has `begin`, `end` and `proof`; optionally `target` (default `one`), `for` (3s), `timeout` per command (1m) and `family` for claims (`custom`)."
namespace-header: With `endpoints`, the request header in which `{run.namespace}` selects the run's data.
keep-data: Leave the run's data in an existing store (default false).
