package dev.ritsem.wire.registryclient;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.wire.schema.CompatibilityLevel;
import dev.ritsem.wire.schema.CompatibilityPolicy;
import java.util.List;

/**
 * Why a request to the registry fails, with the status and the code that Confluent's clients know.
 */
public final class RegistryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int TOO_LONG = 413;
  private static final int UNUSABLE = 422;
  private static final int TOO_MANY = 429;
  private static final int FAILED = 500;

  private final int status;
  private final int code;

  public RegistryException(int status, int code, String message) {
    super(ClientNames.shortened(String.valueOf(message)), null, false, false);
    this.status = status;
    this.code = code;
  }

  /** The HTTP status. */
  public int status() {
    return status;
  }

  /** Begins with the status, or is the same. */
  public int code() {
    return code;
  }

  /** The body or a parameter makes no sense. */
  public static RegistryException badRequest(String reason) {
    return new RegistryException(BAD_REQUEST, BAD_REQUEST, reason);
  }

  public static RegistryException forbidden(String reason) {
    return new RegistryException(FORBIDDEN, 40301, reason);
  }

  public static RegistryException noSubject(String subject) {
    return new RegistryException(NOT_FOUND, 40401, "Subject '%s' not found.".formatted(subject));
  }

  public static RegistryException noVersion(String subject, int version) {
    return new RegistryException(
        NOT_FOUND, 40402, "Version %s of subject '%s' not found.".formatted(version, subject));
  }

  public static RegistryException noSchema(String what) {
    return new RegistryException(NOT_FOUND, 40403, "Schema not found: %s.".formatted(what));
  }

  public static RegistryException subjectDeleted(String subject) {
    return new RegistryException(
        NOT_FOUND,
        40404,
        "Subject '%s' was soft deleted. To delete it permanently, repeat the request with permanent=true."
            .formatted(subject));
  }

  public static RegistryException subjectNotDeleted(String subject) {
    return new RegistryException(
        NOT_FOUND,
        40405,
        "Subject '%s' must be soft deleted first: delete it without permanent=true."
            .formatted(subject));
  }

  public static RegistryException versionDeleted(String subject, int version) {
    return new RegistryException(
        NOT_FOUND,
        40406,
        "Version %s of subject '%s' was soft deleted. To delete it permanently, repeat the request with permanent=true."
            .formatted(version, subject));
  }

  public static RegistryException versionNotDeleted(String subject, int version) {
    return new RegistryException(
        NOT_FOUND,
        40407,
        "Version %s of subject '%s' must be soft deleted first: delete it without permanent=true."
            .formatted(version, subject));
  }

  public static RegistryException noConfig(String subject) {
    return new RegistryException(
        NOT_FOUND,
        40408,
        "Subject '%s' has no subject-level compatibility configured; use defaultToGlobal=true to get the effective level."
            .formatted(subject));
  }

  public static RegistryException noMode(String subject) {
    return new RegistryException(
        NOT_FOUND,
        40409,
        "Subject '%s' has no subject-level mode configured; use defaultToGlobal=true to get the effective mode."
            .formatted(subject));
  }

  public static RegistryException incompatible(String subject, String reasons) {
    return new RegistryException(
        CONFLICT,
        CONFLICT,
        "The schema is not compatible with subject '%s': %s".formatted(subject, reasons));
  }

  public static RegistryException badSchema(String reason) {
    return new RegistryException(UNUSABLE, 42201, "Invalid schema: %s".formatted(reason));
  }

  public static RegistryException badVersion(String text) {
    return new RegistryException(
        UNUSABLE, 42202, "The version '%s' must be a positive integer or latest.".formatted(text));
  }

  public static RegistryException badLevel(String text) {
    return new RegistryException(
        UNUSABLE,
        42203,
        "The compatibility level '%s' must be one of %s."
            .formatted(text, List.of(CompatibilityLevel.values())));
  }

  public static RegistryException badPolicy(String text) {
    return new RegistryException(
        UNUSABLE,
        42203,
        "The compatibility policy '%s' must be one of %s."
            .formatted(text, List.of(CompatibilityPolicy.values())));
  }

  public static RegistryException badMode(String text) {
    return new RegistryException(
        UNUSABLE,
        42204,
        "The mode '%s' must be READWRITE, READONLY, READONLY_OVERRIDE or IMPORT.".formatted(text));
  }

  public static RegistryException notPermitted(String reason) {
    return new RegistryException(UNUSABLE, 42205, reason);
  }

  /** Names the other schema by its id only, because the user may not know its subject. */
  public static RegistryException stillUsed(String subject, int version, int userId) {
    return new RegistryException(
        UNUSABLE,
        42206,
        "Version %s of subject '%s' is referenced by the schema with id %s."
            .formatted(version, subject, userId));
  }

  public static RegistryException idInUse(int id) {
    return new RegistryException(
        UNUSABLE, 42207, "The id %s belongs to another schema.".formatted(id));
  }

  public static RegistryException badSubject(String name) {
    return new RegistryException(
        UNUSABLE, 42208, "'%s' is not a valid subject name.".formatted(name));
  }

  public static RegistryException tooLarge(String reason) {
    return new RegistryException(UNUSABLE, 42209, reason);
  }

  static RegistryException responseTooLarge() {
    return new RegistryException(
        TOO_LONG,
        TOO_LONG,
        "The response is too large for this node's heap; ask for fewer items with offset and limit.");
  }

  /** Clients try again after this status. */
  public static RegistryException busy() {
    return new RegistryException(
        TOO_MANY,
        TOO_MANY,
        "The registry has too many pending requests, in total or from this user; try again.");
  }

  public static RegistryException noMemory() {
    return new RegistryException(
        TOO_MANY,
        TOO_MANY,
        "The node has no memory for such large schemas at the moment; try again, or increase its heap.");
  }

  public static RegistryException notStored(String reason) {
    return new RegistryException(FAILED, 50001, reason);
  }

  public static RegistryException timedOut(String reason) {
    return new RegistryException(FAILED, 50002, reason);
  }

  public static RegistryException notForwarded(String reason) {
    return new RegistryException(FAILED, 50003, reason);
  }

  public static RegistryException noLeader(String reason) {
    return new RegistryException(FAILED, 50004, reason);
  }
}
