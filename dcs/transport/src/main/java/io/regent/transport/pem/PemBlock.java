package io.regent.transport.pem;

import java.io.ByteArrayInputStream;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One thing in a PEM file.
 *
 * @param kind such as {@code CERTIFICATE}
 * @param headers the lines before the content, as old encrypted keys have them
 */
public record PemBlock(String kind, String headers, String base64) {

    private static final Pattern BLOCK = Pattern.compile(
            "-----BEGIN ([A-Z0-9 ]+)-----\\s*" + "((?:[A-Za-z-]+:[^\\n]*\\n)*)([A-Za-z0-9+/=\\s]+)-----END \\1-----");

    /** Everything that is in the text of a file, in order. */
    public static List<PemBlock> in(String text) {
        Matcher matcher = BLOCK.matcher(text);
        var blocks = new ArrayList<PemBlock>();
        while (matcher.find()) {
            blocks.add(new PemBlock(matcher.group(1), matcher.group(2), matcher.group(3)));
        }
        return blocks;
    }

    /** The certificates that these blocks are. */
    public static List<Certificate> certificates(List<PemBlock> blocks) throws CertificateException {
        var factory = CertificateFactory.getInstance("X.509");
        var certificates = new ArrayList<Certificate>();
        for (PemBlock block : blocks) {
            certificates.add(factory.generateCertificate(new ByteArrayInputStream(block.content())));
        }
        return certificates;
    }

    /** What is between the first line and the last. */
    public byte[] content() {
        return Base64.getMimeDecoder().decode(base64);
    }

    /** The value of a header line. */
    Optional<String> header(String name) {
        return headers.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }
}
