package dev.ritsem.broker.server.share;

/** A rule that a simulation breaks on purpose, to show that its checks notice it. */
enum ShareMutation {
  NONE,
  /** A leader sends the response to an acknowledgement before it is stored. */
  ANSWER_BEFORE_WRITE,
  /** The share coordinator takes writes of leaders that were replaced. */
  ACCEPT_OLD_LEADERS,
  /** Writes that are only partly stored count as stored. */
  FORGET_FAILED_WRITES,
  /** Acknowledgements of records that another member holds are accepted. */
  IGNORE_MEMBER,
  /** The keys of some records are not known, although the group is ordered by key. */
  MISS_KEYS,
  /** Records are archived before the dead-letter topic has them. */
  ARCHIVE_AT_ONCE
}
