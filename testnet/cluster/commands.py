"""The commands for a running cluster. Their first lines are their help."""

import json
import os
import signal
from argparse import Namespace

from . import listing, miners, network, processes
from .daemons import Daemon, FullNode, daemons_of
from .errors import Failure, Misuse, NotRunning
from .nodes import Node, nodes_of, running_nodes
from .ports import NODES_MAX
from .processes import RUN
from .state import Cluster


def find_node(cluster: Cluster, word: str) -> Node:
    for node in nodes_of(cluster):
        if word == str(node.number):
            return node
    raise Misuse(f'there is no node "{word}": use a number from 1 to {cluster.state.nodes}')


def find_running(cluster: Cluster, word: str) -> Node:
    node = find_node(cluster, word)
    if not node.process.is_running():
        raise NotRunning(f'{node.name} is stopped: use "{RUN} start {word}"')
    return node


def find_target(cluster: Cluster, word: str) -> Node | Daemon:
    daemons = {daemon.name: daemon for daemon in daemons_of(cluster)}
    return daemons.get(word) or find_node(cluster, word)


def await_service(node: Node) -> None:
    """Does not wait for work that the user has made impossible."""
    cluster = node.cluster
    network.apply_groups(cluster)
    has_daemons = all(daemon.process.is_running() for daemon in daemons_of(cluster))
    is_lone_stranger = cluster.state.rendezvous_node and not network.peers_of(node)
    if has_daemons and cluster.state.fault == "off" and not is_lone_stranger:
        cluster.wait_for(node.name, node.serving_status)


def status(cluster: Cluster, options: Namespace) -> None:
    """show the nodes, the daemon and the miners"""
    if options.json:
        print(json.dumps(listing.observe(cluster), indent=2))
    else:
        listing.print_status(cluster)


def logs(cluster: Cluster, options: Namespace) -> None:
    """print the log of a node or daemon"""
    log = find_target(cluster, options.target).process.log
    os.execvp("tail", ["tail", "-f" if options.follow else "-n+1", str(log)])


def shoal(cluster: Cluster, options: Namespace) -> None:
    """run a command of shoal at a node"""
    node = find_node(cluster, options.node)
    variables = processes.environment(cluster.folder)
    for key, value in node.settings().items():
        variables[f"SHOAL_{key.upper().replace('-', '_')}"] = value
    os.execve(node.program, [str(node.program), *options.words], variables)


def stop(cluster: Cluster, options: Namespace) -> None:
    """stop a node or daemon cleanly"""
    target = find_target(cluster, options.target)
    if isinstance(target, FullNode):
        target.begin_stop()
    processes.stop([target.process])
    network.keep_lone_nodes_mining(cluster)


def kill(cluster: Cluster, options: Namespace) -> None:
    """end a node or daemon with SIGKILL"""
    target = find_target(cluster, options.target)
    if isinstance(target, FullNode):
        target.flush()
    processes.stop([target.process], signal.SIGKILL)
    network.keep_lone_nodes_mining(cluster)


def start(cluster: Cluster, options: Namespace) -> None:
    """start a stopped node or daemon with its stored state"""
    target = find_target(cluster, options.target)
    if isinstance(target, Daemon) and options.program:
        raise Misuse("--program is only for nodes")
    if target.process.is_running():
        raise Failure(f"{target.name} is already running")
    if isinstance(target, Node):
        with target.trying(options.program):
            target.start(network.peers_of(target))
        listing.publish(cluster)
        await_service(target)
        return
    target.start()
    if not target.is_aux:
        cluster.state.fault = "off"
        cluster.save()


def add(cluster: Cluster, options: Namespace) -> None:
    """add a node"""
    if cluster.state.nodes == NODES_MAX:
        raise Failure(f"a cluster has at most {NODES_MAX} nodes")
    node = Node(cluster, cluster.state.nodes + 1)
    node.set_program(options.program or processes.SHOAL)
    try:
        node.start(network.peers_of(node))
    except BaseException:
        processes.stop([node.process])
        raise
    cluster.state.nodes += 1
    cluster.save()
    listing.publish(cluster)
    await_service(node)
    listing.print_nodes([node])


def upgrade(cluster: Cluster, options: Namespace) -> None:
    """replace a node's process without disconnecting its miners"""
    node = find_running(cluster, options.node)
    with node.trying(options.program):
        cluster.output([processes.SHOAL, "upgrade", "--data", node.data])
    cluster.wait_for(node.name, node.check_begun)
    await_service(node)


def split(cluster: Cluster, options: Namespace) -> None:
    """split the nodes into groups that exchange no shares"""
    groups = [
        [find_running(cluster, word).number for word in group.split(",")]
        for group in options.groups
    ]
    running = [node.number for node in running_nodes(cluster)]
    if len(groups) < 2 or sorted(number for group in groups for number in group) != running:
        raise Misuse(f"name each of the running nodes {running} once, in two or more groups")
    cluster.state.groups = groups
    cluster.save()
    network.apply_groups(cluster)


def heal(cluster: Cluster, _options: Namespace) -> None:
    """connect the groups again"""
    cluster.state.groups = []
    cluster.save()
    network.apply_groups(cluster)


def pause(cluster: Cluster, _options: Namespace) -> None:
    """stop the built-in miners"""
    processes.stop(miners.processes_of(cluster))


def resume(cluster: Cluster, _options: Namespace) -> None:
    """start the built-in miners"""
    miners.start(cluster)


def print_tip(daemon: Daemon) -> None:
    height = daemon.height()
    print("block", height, daemon.call("getblockhash", height))


def mine(cluster: Cluster, options: Namespace) -> None:
    """mine blocks now"""
    daemon = daemons_of(cluster)[0]
    first = min((node.number for node in running_nodes(cluster)), default=1)
    for _ in range(options.count):
        if options.outside:
            daemon.generate()
        else:
            miners.mine_block(find_running(cluster, options.node or str(first)))
        print_tip(daemon)


def reorg(cluster: Cluster, options: Namespace) -> None:
    """replace the last blocks by a longer branch from outside the pool"""
    daemon = daemons_of(cluster)[0]
    daemon.reorganise(options.count)
    print_tip(daemon)


def fault(cluster: Cluster, options: Namespace) -> None:
    """make the daemon misbehave, or work again"""
    daemons_of(cluster)[0].set_fault(options.kind)
    cluster.state.fault = options.kind
    cluster.save()


def wait(cluster: Cluster, _options: Namespace) -> None:
    """wait until all running nodes work on the same link and block"""
    nodes = running_nodes(cluster)
    network.await_agreement(cluster, nodes)
    network.await_shares(cluster, nodes)


READING = [status, logs, shoal, wait]
CHANGING = [stop, kill, start, add, upgrade, split, heal, pause, resume, mine, reorg, fault]
