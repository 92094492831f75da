package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.Sha256;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The examples of "Authenticating Requests (AWS Signature Version 4)" in S3's API reference. */
class S3SignatureTest {
  private static final String HOST = "https://examplebucket.s3.amazonaws.com/";
  private static final String EMPTY = sha256("");

  private final S3Credentials.Keys keys =
      new S3Credentials.Keys(
          "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "");

  private static String sha256(String text) {
    return S3Signature.hex(Sha256.of(text));
  }

  private String sign(String method, String path, Map<String, String> headers, String hash) {
    return new S3Signature("us-east-1")
        .sign(
            keys,
            method,
            URI.create(HOST + path),
            headers,
            hash,
            Instant.parse("2013-05-24T00:00:00Z"))
        .getOrDefault("authorization", "");
  }

  @Test
  void aRangeOfAnObject() {
    assertThat(sign("GET", "test.txt", Map.of("Range", "bytes=0-9"), EMPTY))
        .isEqualTo(
            "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
                + "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,"
                + "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  }

  @Test
  void anUpload() {
    assertThat(
            sign(
                "PUT",
                "test%24file.text",
                Map.of(
                    "Date",
                    "Fri, 24 May 2013 00:00:00 GMT",
                    "x-amz-storage-class",
                    "REDUCED_REDUNDANCY"),
                sha256("Welcome to Amazon S3.")))
        .endsWith("98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
  }

  @Test
  void aParameterWithoutAValue() {
    assertThat(sign("GET", "?lifecycle", Map.of(), EMPTY))
        .endsWith("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
  }

  @Test
  void severalParameters() {
    assertThat(sign("GET", "?prefix=J&max-keys=2", Map.of(), EMPTY))
        .endsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
  }
}
