package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** The first certificate of a PEM file. */
record CertificateFile(Path file, X509Certificate certificate) {
  /**
   * Reads it.
   *
   * @throws ToolException if there is none
   */
  static CertificateFile read(Path file) {
    try {
      byte[] bytes = CertificateAuthority.block(Files.readString(file), "CERTIFICATE");
      return new CertificateFile(
          file,
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(bytes)));
    } catch (IOException | GeneralSecurityException e) {
      throw new ToolException(
          ExitCode.FAILED, "cannot read a certificate from %s: %s".formatted(file, e), e);
    }
  }

  /** Host names and addresses for which it is valid. */
  List<String> hosts() {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      // Each has its type and its value.
      return names == null ? List.of() : names.stream().map(name -> "" + name.get(1)).toList();
    } catch (CertificateException e) {
      throw new ToolException(
          ExitCode.FAILED, "%s has unreadable names: %s".formatted(file, e.getMessage()), e);
    }
  }

  Instant end() {
    return certificate.getNotAfter().toInstant();
  }
}
