package dev.ritsem.metadata.topic;

/** A replica's report about its log of a partition. */
public record ReportedLog(PartitionRef partition, LogReport report) {}
