package dev.ritsem.broker.tier.storage;

import java.io.IOException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * The keys that the AWS SDK finds, which also knows profiles with {@code role_arn}, SSO or {@code
 * credential_process}. The SDK is not shipped, so only a node that is set to use it loads this
 * class.
 */
final class SdkCredentials {
  /** One for the process, because it caches keys and may hold HTTP clients to renew them. */
  private static final AwsCredentialsProvider DEFAULT_CHAIN =
      DefaultCredentialsProvider.builder().build();

  private SdkCredentials() {}

  /** The current keys of the SDK's default provider chain. */
  static S3Credentials.Keys keys() throws IOException {
    try {
      AwsCredentials found = DEFAULT_CHAIN.resolveCredentials();
      return new S3Credentials.Keys(
          found.accessKeyId(),
          found.secretAccessKey(),
          found instanceof AwsSessionCredentials session ? session.sessionToken() : "");
    } catch (SdkException e) {
      throw new IOException("the AWS SDK found no credentials: " + e.getMessage(), e);
    }
  }
}
