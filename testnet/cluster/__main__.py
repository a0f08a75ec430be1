"""Runs one command line, and turns failures and signals into an exit status."""

import io
import os
import shlex
import signal
import sys
from argparse import Namespace
from contextlib import nullcontext, suppress

from . import arguments, commands, life, listing
from .errors import Failure, NotRunning
from .processes import RUN, SIGNALS
from .state import Cluster, check_up, holder_of, locked, read_state
from .story import Story

HINT = f'Try "{RUN} status", "{RUN} kill 1" or "{RUN} down". --help has more.'


def print_start(cluster: Cluster) -> None:
    listing.print_urls(cluster)
    if cluster.folder != life.default_folder():
        print(f"Select this cluster: export TESTNET_DATA={shlex.quote(str(cluster.folder))}")


def run_demo(cluster: Cluster, options: Namespace) -> None:
    holder = holder_of(cluster.folder)
    try:
        story = Story(cluster)
        with suppress(KeyboardInterrupt, NotRunning):
            with locked(cluster.folder, options.timeout):
                print_start(cluster)
                story.begin()
            story.follow(options.seconds)
        if holder.is_running():
            story.conclude()
    finally:
        if holder.is_running():  # else another command takes it down
            life.down(cluster.folder, options.timeout)


def run_command(options: Namespace) -> None:
    folder = life.folder_of(options)
    if options.command == "down":
        life.down(folder, options.timeout)
        return
    check_up(folder)
    with locked(folder, options.timeout) if options.run in commands.CHANGING else nullcontext():
        check_up(folder)
        options.run(Cluster(folder, read_state(folder), options.timeout), options)


def interrupt(*_: object) -> None:
    life.ignore_signals()  # a second one would end the clean-up
    raise KeyboardInterrupt


def main() -> int:
    for number in SIGNALS:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # under nohup
            signal.signal(number, interrupt)
    # Unlike Python's SIG_IGN, a handler does not pass to the programs of `logs` and `shoal`.
    signal.signal(signal.SIGPIPE, lambda *_: None)
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    try:
        options = arguments.parse()
        if options.command:
            run_command(options)
        elif options.detach:
            print_start(life.up(options))
            print(HINT)
        else:
            cluster = life.up(options)
            with life.guarded(cluster.folder):
                run_demo(cluster, options)
    except KeyboardInterrupt:
        return 128 + signal.SIGINT
    except BrokenPipeError:
        os._exit(128 + signal.SIGPIPE)  # a normal exit would write the rest
    except (Failure, OSError) as error:
        print(f"{RUN}: {error}", file=sys.stderr)
        return error.status if isinstance(error, Failure) else 1
    return 0


sys.exit(main())
