package dev.ritsem.client.admin;

/**
 * The result of undeleting a topic.
 *
 * @param abortsTransactions whether the transactions that were open in the topic at its deletion
 *     may be aborted there although they were committed elsewhere, mostly because another topic has
 *     had the name since. The leaders log each of them
 */
public record UndeletedTopic(String name, boolean abortsTransactions) {}
