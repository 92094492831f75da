package dev.ritsem.broker.metadata.balance;

import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.wire.calls.BalancerStatus;

/** What the balancer does next. */
public sealed interface BalancerStep {
  /** Nothing for now. */
  record Wait(BalancerStatus status) implements BalancerStep {}

  /** Have the controller begin, end or cancel moves. */
  record Advance(AdvanceBalance request) implements BalancerStep {}

  /** Read the loads of all brokers for a new plan. */
  record Measure(BalanceScope scope) implements BalancerStep {}
}
