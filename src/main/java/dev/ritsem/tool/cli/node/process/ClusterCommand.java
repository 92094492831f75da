package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** A cluster of several nodes on this machine. */
@Command(
    name = "cluster",
    description = "Start and stop a multi-node cluster on this machine.",
    subcommands = {ClusterUpCommand.class, ClusterDownCommand.class},
    footer = {
      "",
      "Examples:",
      "  ritsem cluster up --nodes 3      localhost:9092, 9093, 9094; data under ./data/node-N",
      "  ritsem topics --create --topic rides --partitions 6 --replication-factor 3",
      "  ritsem health --local",
      "  ritsem stop --node-id 2          stop one node",
      "  ritsem cluster up --nodes 3      restart any stopped nodes",
      "  ritsem cluster down"
    })
public final class ClusterCommand extends RitsemCommand {}
