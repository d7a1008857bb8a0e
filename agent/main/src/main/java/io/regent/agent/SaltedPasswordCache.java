package io.regent.agent;

import java.nio.ByteBuffer;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;

/**
 * Remembers the latest results of the JDK's PBKDF2. The JDBC driver derives SCRAM's salted password again at each login, which is half of that login's CPU
 * time. RFC 5802 lets a client keep it, but the driver has no hook for that, so this is a security provider. The server still verifies each login.
 */
final class SaltedPasswordCache extends Provider {

    static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    /** The agent's three roles, each with two passwords and two salts during a rotation, and some to spare. */
    static final int CAPACITY = 16;

    private static final long serialVersionUID = 1;
    private static final String TYPE = "SecretKeyFactory";

    /** All that the result depends on. */
    private record Input(String password, ByteBuffer salt, int iterations, int bits) {}

    SaltedPasswordCache() {
        super("Regent", "1", "a cache for " + ALGORITHM);
        var keys = new LinkedHashMap<Input, SecretKey>();
        putService(new Service(this, TYPE, ALGORITHM, CachedPbkdf2.class.getName(), null, null) {
            @Override
            public Object newInstance(Object unused) throws NoSuchAlgorithmException {
                return new CachedPbkdf2(keys);
            }
        });
    }

    /** Makes all later derivations of this process use the cache. */
    static void install() {
        Security.insertProviderAt(new SaltedPasswordCache(), 1);
    }

    private static final class CachedPbkdf2 extends SecretKeyFactorySpi {

        private final SecretKeyFactory jdk;
        private final SequencedMap<Input, SecretKey> keys;

        CachedPbkdf2(SequencedMap<Input, SecretKey> keys) throws NoSuchAlgorithmException {
            try {
                this.jdk = SecretKeyFactory.getInstance(ALGORITHM, "SunJCE");
            } catch (NoSuchProviderException e) {
                // As in FIPS mode. Java then asks the next provider.
                throw new NoSuchAlgorithmException(e);
            }
            this.keys = keys;
        }

        /** It holds no lock while it derives a key, because the server chooses the number of iterations. */
        @Override
        protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
            if (!(spec instanceof PBEKeySpec wanted) || wanted.getSalt() == null) {
                return jdk.generateSecret(spec);
            }
            var input = new Input(
                    new String(wanted.getPassword()),
                    ByteBuffer.wrap(wanted.getSalt()),
                    wanted.getIterationCount(),
                    wanted.getKeyLength());
            SecretKey key;
            synchronized (keys) {
                key = keys.get(input);
            }
            if (key == null) {
                key = jdk.generateSecret(spec);
            }
            synchronized (keys) {
                keys.putLast(input, key);
                if (keys.size() > CAPACITY) {
                    keys.pollFirstEntry();
                }
            }
            return key;
        }

        @Override
        protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type) throws InvalidKeySpecException {
            return jdk.getKeySpec(key, type);
        }

        @Override
        protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
            return jdk.translateKey(key);
        }
    }
}
