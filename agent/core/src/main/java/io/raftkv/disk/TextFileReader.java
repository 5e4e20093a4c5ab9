package io.raftkv.disk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Reads user-supplied text files. A byte order mark is dropped. Text is decoded as UTF-16 if it has a UTF-16 mark, and
 * as UTF-8 otherwise. Invalid input causes a {@link TextEncodingException} and is never replaced or guessed.
 *
 * <p>Line breaks are preserved. Use this class to read any user's file into memory, because it limits the size and
 * supports pipes and {@code -}. {@link OutputFile} is the counterpart for writing.
 */
public final class TextFileReader {
    /** The size limit of {@link #read}. Use {@link #reader} for larger files. */
    public static final int SMALL_BYTES_MAX = 16 << 20;

    private static final int BOM_BYTES_MAX = 3;
    private static final String UTF_8_BOM = "efbbbf";
    private static final String UTF_16LE_BOM = "fffe";
    private static final String UTF_16BE_BOM = "feff";

    /** A pipe yields its content only once, but a command may read its token, key or context file several times. */
    private static final Map<Path, byte[]> STREAM_CONTENTS = new HashMap<>();

    private TextFileReader() {}

    /**
     * Reads all the text from a pipe or a small file, such as a configuration file.
     *
     * @throws TextEncodingException if the content is not valid text
     * @throws IOException if the file cannot be read or exceeds {@link #SMALL_BYTES_MAX}
     */
    public static String read(Path file) throws IOException {
        return decode(file.toString(), bytes(file));
    }

    /** Reads a whole file of at most {@link #SMALL_BYTES_MAX} without decoding it. */
    public static byte[] bytes(Path file) throws IOException {
        return bytes(file, SMALL_BYTES_MAX);
    }

    /**
     * Reads a whole file, pipe or device without decoding it. Reading a pipe again returns the same bytes.
     *
     * @throws FileTooLargeException if it exceeds the limit; a regular file is refused without being read
     */
    public static byte[] bytes(Path file, int bytesMax) throws IOException {
        if (UserPath.isSpecial(file)) {
            return streamBytes(file, bytesMax);
        }
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file.toString(), null, "this is a directory, not a file");
        }
        if (Files.size(file) > bytesMax) {
            throw new FileTooLargeException(file.toString(), bytesMax);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(file.toString(), in, bytesMax);
        }
    }

    private static synchronized byte[] streamBytes(Path stream, int bytesMax) throws IOException {
        Path key = UserPath.forReading(stream).toAbsolutePath().normalize();
        if (!STREAM_CONTENTS.containsKey(key)) {
            // Opening /dev/stdin fails if it is a socket or, as under sudo -u, another user's pipe.
            try (InputStream opened = UserPath.isStandardInput(stream) ? null : Files.newInputStream(stream)) {
                STREAM_CONTENTS.put(key, bytes(stream.toString(), opened == null ? System.in : opened, bytesMax));
            }
        }
        return STREAM_CONTENTS.get(key).clone();
    }

    /**
     * Reads a stream to its end, and leaves it open.
     *
     * @param name the stream's name in messages
     * @throws FileTooLargeException as soon as the stream exceeds the limit
     */
    public static byte[] bytes(String name, InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new FileTooLargeException(name, bytesMax);
        }
        return bytes;
    }

    /**
     * Decodes bytes that are already in memory.
     *
     * @param name the file name to use in messages
     */
    public static String decode(String name, byte[] bytes) throws TextEncodingException {
        try (Reader reader = reader(name, new ByteArrayInputStream(bytes))) {
            StringWriter text = new StringWriter(bytes.length);
            reader.transferTo(text);
            return text.toString();
        } catch (TextEncodingException e) {
            throw e;
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error on an in-memory buffer", e);
        }
    }

    /**
     * Returns a streaming reader that uses constant memory and throws when it reaches invalid input.
     *
     * @param name the file name to use in messages
     * @param in the source, which is closed with the reader
     */
    public static Reader reader(String name, InputStream in) throws IOException {
        PushbackInputStream bytes = new PushbackInputStream(in, BOM_BYTES_MAX);
        byte[] start = bytes.readNBytes(BOM_BYTES_MAX);
        String mark = HexFormat.of().formatHex(start);
        if (!mark.equals(UTF_8_BOM)) {
            bytes.unread(start); // The UTF-16 decoder consumes its mark.
        }
        Charset charset = mark.startsWith(UTF_16LE_BOM) || mark.startsWith(UTF_16BE_BOM)
                ? StandardCharsets.UTF_16
                : StandardCharsets.UTF_8;
        CharsetDecoder decoder =
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith("\0");
        return new StrictReader(name, new InputStreamReader(bytes, decoder));
    }

    /**
     * Rejects NUL, which occurs in binary files and in UTF-16 without a byte order mark, but not in text. The decoder
     * turns invalid input into NUL too, because its own exception has no line number.
     */
    private static final class StrictReader extends Reader {
        private final String name;
        private final Reader decoded;
        private long line = 1;

        StrictReader(String name, Reader decoded) {
            this.name = name;
            this.decoded = decoded;
        }

        @Override
        public int read(char[] target, int offset, int length) throws IOException {
            int count = decoded.read(target, offset, length);
            for (int i = offset; i < offset + count; i++) {
                if (target[i] == '\0') {
                    throw new TextEncodingException(name, line);
                }
                if (target[i] == '\n') {
                    line++;
                }
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            decoded.close();
        }
    }
}
