package io.regent.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaltedPasswordCacheTest {

    private final Provider cache = new SaltedPasswordCache();

    @Test
    void the_key_of_a_repeated_login_is_derived_once() throws Exception {
        assertThat(key(cache, "secret", "salt", 10, 256)).isSameAs(key(cache, "secret", "salt", 10, 256));
    }

    @ParameterizedTest
    @CsvSource({
        "secret, salt, 10, 256",
        "other, salt, 10, 256",
        "secret, pepper, 10, 256",
        "secret, salt, 11, 256",
        "secret, salt, 10, 128"
    })
    void each_input_gets_the_result_of_the_jdk(String password, String salt, int iterations, int bits)
            throws Exception {
        key(cache, "secret", "salt", 10, 256);

        assertThat(key(cache, password, salt, iterations, bits).getEncoded())
                .isEqualTo(key(Security.getProvider("SunJCE"), password, salt, iterations, bits)
                        .getEncoded());
    }

    @Test
    void only_the_keys_in_use_are_kept() throws Exception {
        SecretKey former = key(cache, "former", "salt", 10, 256);
        SecretKey inUse = key(cache, "secret", "salt", 10, 256);

        for (int salt = 0; salt < SaltedPasswordCache.CAPACITY; salt++) {
            key(cache, "secret", "salt " + salt, 10, 256);
            assertThat(key(cache, "secret", "salt", 10, 256)).isSameAs(inUse);
        }

        assertThat(key(cache, "former", "salt", 10, 256)).isNotSameAs(former);
    }

    private static SecretKey key(Provider provider, String password, String salt, int iterations, int bits)
            throws GeneralSecurityException {
        return SecretKeyFactory.getInstance(SaltedPasswordCache.ALGORITHM, provider)
                .generateSecret(new PBEKeySpec(password.toCharArray(), salt.getBytes(UTF_8), iterations, bits));
    }
}
