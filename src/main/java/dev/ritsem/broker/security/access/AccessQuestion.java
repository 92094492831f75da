package dev.ritsem.broker.security.access;

import java.net.InetAddress;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Whether a principal at an address may perform an operation on a resource.
 *
 * @param name null for any resource of the type
 */
public record AccessQuestion(
    KafkaPrincipal principal,
    InetAddress client,
    AclOperation operation,
    ResourceType type,
    @Nullable String name) {}
