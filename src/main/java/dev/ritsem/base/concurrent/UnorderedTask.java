package dev.ritsem.base.concurrent;

/** A task that a busy event loop may run after later ones, such as the turn of an actor. */
@FunctionalInterface
public interface UnorderedTask extends Runnable {}
