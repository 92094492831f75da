package dev.ritsem.wire.calls;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.wire.calls.BackupMessages.BackupLocation;
import dev.ritsem.wire.calls.BackupMessages.BackupsReport;
import dev.ritsem.wire.calls.BackupMessages.CommitHold;
import dev.ritsem.wire.calls.BackupMessages.HoldReport;
import dev.ritsem.wire.calls.BackupMessages.RangeResults;
import dev.ritsem.wire.calls.BackupMessages.RestoredBatches;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopics;
import dev.ritsem.wire.calls.BackupMessages.TopicIds;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** The calls of Ritsem's own API, and those of their messages that have no file of their own. */
public final class RitsemCalls {
  /** What the balancer does, and the hot partitions. It computes no plan. */
  public static final RitsemCall<Empty, BalanceReport> BALANCE_STATUS =
      new RitsemCall<>("BalanceStatus", 0, DESCRIBE_CONFIGS, Empty.class, BalanceReport.class);

  /** The moves that the balancer would make. */
  public static final RitsemCall<PlanRequest, BalanceReport> PLAN_BALANCE =
      new RitsemCall<>("PlanBalance", 0, DESCRIBE_CONFIGS, PlanRequest.class, BalanceReport.class);

  /** A command to the balancer. It moves replicas, for which Kafka requires Alter. */
  public static final RitsemCall<BalancerCommand, Empty> CONTROL_BALANCER =
      new RitsemCall<>("ControlBalancer", 0, ALTER, BalancerCommand.class, Empty.class);

  /** The traffic of the partitions that the broker leads. */
  public static final RitsemCall<Empty, TrafficReport> DESCRIBE_TRAFFIC =
      new RitsemCall<>("DescribeTraffic", 0, DESCRIBE_CONFIGS, Empty.class, TrafficReport.class);

  /** The clients that are connected to the broker. */
  public static final RitsemCall<Empty, ClientsReport> DESCRIBE_CLIENTS =
      new RitsemCall<>("DescribeClients", 0, DESCRIBE_CONFIGS, Empty.class, ClientsReport.class);

  /** The address of the broker's console, and its history of one series. */
  public static final RitsemCall<ConsoleRequest, ConsoleReport> DESCRIBE_CONSOLE =
      new RitsemCall<>(
          "DescribeConsole", 0, DESCRIBE_CONFIGS, ConsoleRequest.class, ConsoleReport.class);

  /** Verifies the broker's replicas. That loads its disks as much as a move. */
  public static final RitsemCall<VerifyRequest, VerificationStatus> VERIFY_REPLICAS =
      new RitsemCall<>("VerifyReplicas", 0, ALTER, VerifyRequest.class, VerificationStatus.class);

  /**
   * Stray partitions, open files, remote copies and damage. It needs the ACL of DescribeLogDirs.
   */
  public static final RitsemCall<Empty, StorageReport> DESCRIBE_STORAGE =
      new RitsemCall<>("DescribeStorage", 0, DESCRIBE, Empty.class, StorageReport.class);

  /** Whether a user may do something, and why. The answer can name {@code super.users}. */
  public static final RitsemCall<AccessRequest, AccessDecision> EXPLAIN_ACCESS =
      new RitsemCall<>(
          "ExplainAccess", 0, DESCRIBE_CONFIGS, AccessRequest.class, AccessDecision.class);

  /** The committed records of one key, from the leader. It requires Read on the topic. */
  public static final RitsemCall<KeyRead, KeyPage> READ_KEY =
      new RitsemCall<>("ReadKey", 0, AclOperation.READ, KeyRead.class, KeyPage.class);

  /** The topics that can be undeleted, as far as the caller may describe them. */
  public static final RitsemCall<Empty, DeletedTopicsReport> LIST_DELETED_TOPICS =
      new RitsemCall<>("ListDeletedTopics", 0, DESCRIBE, Empty.class, DeletedTopicsReport.class);

  /** Undeletes a topic. It requires the same permission as the deletion. */
  public static final RitsemCall<TopicById, Undeletion> UNDELETE_TOPIC =
      new RitsemCall<>("UndeleteTopic", 0, AclOperation.DELETE, TopicById.class, Undeletion.class);

  /** Removes a deleted topic for good. */
  public static final RitsemCall<TopicById, Empty> PURGE_TOPIC =
      new RitsemCall<>("PurgeTopic", 0, AclOperation.DELETE, TopicById.class, Empty.class);

  /** Creates a link. */
  public static final RitsemCall<LinkDefinition, Empty> CREATE_LINK =
      new RitsemCall<>("CreateLink", 0, ALTER, LinkDefinition.class, Empty.class);

  /** Pauses, resumes or promotes a link. */
  public static final RitsemCall<LinkChange, Empty> CHANGE_LINK =
      new RitsemCall<>("ChangeLink", 0, ALTER, LinkChange.class, Empty.class);

  /** Deletes a link without mirrors. */
  public static final RitsemCall<LinkName, Empty> DELETE_LINK =
      new RitsemCall<>("DeleteLink", 0, ALTER, LinkName.class, Empty.class);

  /** All links, with the partitions that the broker copies. */
  public static final RitsemCall<Empty, LinksReport> DESCRIBE_LINKS =
      new RitsemCall<>("DescribeLinks", 0, DESCRIBE_CONFIGS, Empty.class, LinksReport.class);

  /** The same between brokers, so that group offsets can wait for their records. */
  public static final RitsemCall<Empty, LinksReport> REPORT_MIRRORS =
      new RitsemCall<>(
          "ReportMirrors", 0, AclOperation.CLUSTER_ACTION, Empty.class, LinksReport.class);

  /** Compares a link with its source now. All but one broker respond with NOT_CONTROLLER. */
  public static final RitsemCall<LinkName, LinkComparison> COMPARE_LINK =
      new RitsemCall<>("CompareLink", 0, ALTER, LinkName.class, LinkComparison.class);

  /** Sets or lifts the fence at a link's source. The same broker does it. */
  public static final RitsemCall<FenceChange, Empty> FENCE_SOURCE =
      new RitsemCall<>("FenceSource", 0, ALTER, FenceChange.class, Empty.class);

  /** From a link to its source: what the broker has fenced. */
  public static final RitsemCall<Empty, FencesReport> DESCRIBE_FENCES =
      new RitsemCall<>("DescribeFences", 0, DESCRIBE, Empty.class, FencesReport.class);

  /** From a link to its source. It needs the ACL with which passwords can be changed. */
  public static final RitsemCall<Empty, CredentialsReport> EXPORT_CREDENTIALS =
      new RitsemCall<>("ExportCredentials", 0, ALTER, Empty.class, CredentialsReport.class);

  /** From a leader to a follower: succeeds if the follower is still in the leader's epoch. */
  public static final RitsemCall<LeaderQuestion, Empty> CONFIRM_LEADER =
      new RitsemCall<>(
          "ConfirmLeader", 0, AclOperation.CLUSTER_ACTION, LeaderQuestion.class, Empty.class);

  /** Delays the broker's commits, for less than a second, and completes those that have begun. */
  public static final RitsemCall<CommitHold, Empty> HOLD_COMMITS =
      new RitsemCall<>("HoldCommits", 0, ALTER, CommitHold.class, Empty.class);

  /** Ends that delay. Fails if it has ended already. */
  public static final RitsemCall<CommitHold, HoldReport> RELEASE_COMMITS =
      new RitsemCall<>("ReleaseCommits", 0, ALTER, CommitHold.class, HoldReport.class);

  /** From a backup process, after each restore point. */
  public static final RitsemCall<BackupStatus, Empty> NOTE_BACKUP =
      new RitsemCall<>("NoteBackup", 0, ALTER, BackupStatus.class, Empty.class);

  /** Stops monitoring a backup. */
  public static final RitsemCall<BackupLocation, Empty> FORGET_BACKUP =
      new RitsemCall<>("ForgetBackup", 0, ALTER, BackupLocation.class, Empty.class);

  /** The backups, and the unfinished restores. */
  public static final RitsemCall<Empty, BackupsReport> DESCRIBE_BACKUPS =
      new RitsemCall<>("DescribeBackups", 0, DESCRIBE_CONFIGS, Empty.class, BackupsReport.class);

  /** Creates read-only topics for a restore, or finds those of an interrupted one. */
  public static final RitsemCall<RestoredTopics, TopicIds> BEGIN_RESTORE =
      new RitsemCall<>(
          "BeginRestore",
          0,
          ALTER,
          RestoredTopics.class,
          TopicIds.class,
          BackupMessages.REQUEST_BYTES_MAX);

  /** Appends to them, at their leader. Batches that a log has already are skipped. */
  public static final RitsemCall<RestoredBatches, RangeResults> RESTORE_BATCHES =
      new RitsemCall<>(
          "RestoreBatches",
          0,
          ALTER,
          RestoredBatches.class,
          RangeResults.class,
          BackupMessages.REQUEST_BYTES_MAX);

  /** Creates or replaces credentials. */
  public static final RitsemCall<CredentialsReport, Empty> RESTORE_CREDENTIALS =
      new RitsemCall<>(
          "RestoreCredentials",
          0,
          ALTER,
          CredentialsReport.class,
          Empty.class,
          BackupMessages.REQUEST_BYTES_MAX);

  /** Makes restored topics writable, which aborts their open transactions. */
  public static final RitsemCall<TopicIds, Empty> FINISH_RESTORE =
      new RitsemCall<>(
          "FinishRestore", 0, ALTER, TopicIds.class, Empty.class, BackupMessages.REQUEST_BYTES_MAX);

  /** The request of {@link #CONFIRM_LEADER}. */
  public record LeaderQuestion(TopicId topicId, int partition, int leaderEpoch) {
    public LeaderQuestion {
      Objects.requireNonNull(topicId);
    }
  }

  /** The request of {@link #UNDELETE_TOPIC} and {@link #PURGE_TOPIC}. */
  public record TopicById(TopicId topicId) {
    public TopicById {
      Objects.requireNonNull(topicId);
    }
  }

  /** Compares some batches of a mirror partition with its source. */
  public static final RitsemCall<MirrorPosition, MirrorComparison> VERIFY_MIRROR =
      new RitsemCall<>("VerifyMirror", 0, ALTER, MirrorPosition.class, MirrorComparison.class);

  /** The request of {@link #VERIFY_MIRROR}. */
  public record MirrorPosition(String topic, int partition, long offset) {
    public MirrorPosition {
      Objects.requireNonNull(topic);
    }
  }

  /** The request of {@link #DELETE_LINK} and {@link #COMPARE_LINK}. */
  public record LinkName(String name) {
    public LinkName {
      Objects.requireNonNull(name);
    }
  }

  /** The request of {@link #FENCE_SOURCE}. */
  public record FenceChange(String name, boolean isFenced) {
    public FenceChange {
      Objects.requireNonNull(name);
    }
  }

  /**
   * The response of {@link #DESCRIBE_FENCES}.
   *
   * @param topics for which the broker accepts no group offsets
   * @param partitions that it leads, and in which it accepts no records
   */
  public record FencesReport(List<String> topics, List<TopicPartition> partitions) {}

  /** The request of {@link #CHANGE_LINK}. */
  public record LinkChange(String name, LinkState state) {
    public LinkChange {
      Objects.requireNonNull(name);
      Objects.requireNonNull(state);
    }
  }

  /** The response of {@link #UNDELETE_TOPIC}. */
  public record Undeletion(String topic, boolean abortsTransactions) {}

  /** A message without fields. */
  public record Empty() {}

  /**
   * The request of {@link #PLAN_BALANCE}.
   *
   * @param command whose plan is wanted; null for what the balancer does by itself
   */
  public record PlanRequest(@Nullable BalancerCommand command) {}

  /** Partitions with little traffic are left out. */
  public record TrafficReport(List<Entry> partitions) {
    /** The bytes per second of one partition. */
    public record Entry(TopicPartition partition, Traffic traffic) {}
  }

  /** One entry for each client, with the sum of its connections. */
  public record ClientsReport(List<ClientUsage> clients) {}

  /**
   * The request of {@link #DESCRIBE_CONSOLE}.
   *
   * @param series empty for the address alone
   */
  public record ConsoleRequest(String series) {
    public ConsoleRequest {
      Objects.requireNonNull(series);
    }
  }

  /**
   * The request of {@link #VERIFY_REPLICAS}.
   *
   * @param topic null for all
   * @param start false to get only the status
   */
  public record VerifyRequest(@Nullable String topic, boolean start) {}

  /**
   * The request of {@link #EXPLAIN_ACCESS}.
   *
   * @param address the 4 or 16 bytes of the user's IP address in hexadecimal, so that the node
   *     looks up no name
   */
  public record AccessRequest(
      String user, String address, AclOperation operation, ResourceType type, String name) {
    public AccessRequest {
      Stream.of(user, address, operation, type, name).forEach(Objects::requireNonNull);
    }

    public static AccessRequest of(
        String user, InetAddress client, AclOperation operation, ResourcePattern resource) {
      return new AccessRequest(
          user,
          HexFormat.of().formatHex(client.getAddress()),
          operation,
          resource.resourceType(),
          resource.name());
    }

    /**
     * The address.
     *
     * @throws WireException INVALID_REQUEST if it is malformed
     */
    public InetAddress client() {
      try {
        return InetAddress.getByAddress(HexFormat.of().parseHex(address));
      } catch (UnknownHostException | IllegalArgumentException e) {
        throw WireException.invalidRequest("The address is malformed: " + e.getMessage());
      }
    }
  }

  private RitsemCalls() {}
}
