package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.config.Setting;
import java.util.ArrayList;
import java.util.List;

/** The settings of the storage for S3. */
public final class S3Settings {
  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  static final Setting<String> ENDPOINT =
      Setting.ofString("ritsem.tier.s3.endpoint")
          .rule(
              "a URL like https://minio.example.com:9000",
              text -> text.matches("https?://[A-Za-z0-9.:\\[\\]-]+/?"))
          .documentation("The endpoint URL of an S3-compatible service. Not needed for AWS.")
          .addTo(DECLARED);

  static final Setting<String> REGION =
      Setting.ofString("ritsem.tier.s3.region")
          .rule("a name like eu-central-1", name -> name.matches("[A-Za-z0-9-]+"))
          .documentation(
              "The region of the bucket. Default: the environment variable AWS_REGION or"
                  + " AWS_DEFAULT_REGION, otherwise us-east-1.")
          .addTo(DECLARED);

  static final Setting<Boolean> PATH_STYLE =
      Setting.ofBoolean("ritsem.tier.s3.path.style")
          .documentation(
              "Whether to use path-style instead of virtual-hosted-style bucket addressing."
                  + " Default: path-style if ritsem.tier.s3.endpoint is set.")
          .addTo(DECLARED);

  static final Setting<String> ACCESS_KEY_ID =
      Setting.ofString("ritsem.tier.s3.access.key.id")
          .documentation(
              "The access key id. If not set, credentials come from the environment variables"
                  + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, the file ~/.aws/credentials,"
                  + " or the IAM role of the pod or instance.")
          .addTo(DECLARED);

  static final Setting<String> SECRET_ACCESS_KEY =
      Setting.ofPassword("ritsem.tier.s3.secret.access.key")
          .documentation("The secret access key for ritsem.tier.s3.access.key.id.")
          .addTo(DECLARED);

  static final Setting<Boolean> USE_AWS_SDK =
      Setting.ofBoolean("ritsem.tier.s3.aws.sdk.credentials", false)
          .documentation(
              "Whether credentials come from the default provider chain of the AWS SDK for Java 2,"
                  + " which also supports profiles with role_arn, SSO or credential_process. Its"
                  + " jars must be in CLASSPATH. Cannot be combined with"
                  + " ritsem.tier.s3.access.key.id.")
          .addTo(DECLARED);

  private S3Settings() {}

  /** All settings of the storage. */
  public static List<Setting<?>> all() {
    return List.copyOf(DECLARED);
  }
}
