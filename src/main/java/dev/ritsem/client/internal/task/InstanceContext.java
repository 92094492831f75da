package dev.ritsem.client.internal.task;

import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.store.Stores;
import java.util.Map;

/**
 * What the stages of one application instance share.
 *
 * @param storeAccess the attributes of streams that use a store, which may block
 */
record InstanceContext(
    String instanceId,
    ClientConfig config,
    Blueprint blueprint,
    Stores stores,
    Map<String, Store> globalTables,
    Attributes storeAccess,
    Materializer materializer) {}
