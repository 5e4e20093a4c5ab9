package io.raftkv.ctl.service.repository.s3;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RemoteStorageFactory;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A class loader that loads this package together with the AWS SDK. The SDK's jars are kept in a separate directory,
 * because on the class path any command that looks up a missing class would open all of them.
 */
public final class S3ClassLoader extends URLClassLoader {
    private static final String PACKAGE = S3ClassLoader.class.getPackageName() + ".";
    private static final String DIRECTORY = "s3";

    /** Shared by all repositories in this process. */
    private static RemoteStorageFactory remoteStorageFactory;

    private S3ClassLoader(List<URL> jars) {
        super(jars.toArray(URL[]::new), S3ClassLoader.class.getClassLoader());
    }

    /** Calls {@link S3Storage#open} through this class loader. */
    public static RepositoryStorage open(
            RepositoryAddress address, Map<String, String> environment, String location, LocalArchiveCache copies) {
        synchronized (S3ClassLoader.class) {
            if (remoteStorageFactory == null) {
                remoteStorageFactory = load();
            }
        }
        return remoteStorageFactory.open(address, environment, location, copies);
    }

    private static RemoteStorageFactory load() {
        try {
            URL codeLocation =
                    S3ClassLoader.class.getProtectionDomain().getCodeSource().getLocation();
            Path libraries = Path.of(codeLocation.toURI()).resolveSibling(DIRECTORY);
            if (!Files.isDirectory(libraries)) {
                return S3Storage::open; // the SDK is already on the class path, as in tests
            }
            List<URL> jars = new ArrayList<>(List.of(codeLocation));
            try (Stream<Path> files = Files.list(libraries)) {
                for (Path jar : files.sorted().toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
            S3ClassLoader loader = new S3ClassLoader(jars);
            // The SDK discovers its components through the context class loader.
            Thread.currentThread().setContextClassLoader(loader);
            return (RemoteStorageFactory) loader.loadClass(PACKAGE + "S3Opener")
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ReflectiveOperationException | URISyntaxException e) {
            throw new IllegalStateException("the S3 libraries cannot be loaded", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
