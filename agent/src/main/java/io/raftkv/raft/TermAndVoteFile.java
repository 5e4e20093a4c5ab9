package io.raftkv.raft;

import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import io.raftkv.util.Checksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the current term and vote in {@code raft/term-and-vote}, as four human-readable lines of which the last is a
 * checksum. The file is replaced atomically: write a temporary file, fsync it, rename it and fsync the directory. A
 * crash therefore leaves either the old or the new values, and anything else is corruption.
 *
 * <pre>
 * raftkv term and vote, format 1
 * term 12
 * vote node1:7000
 * crc32c 0f1e2d3c
 * </pre>
 *
 * <p>The vote line ends with {@code -} if no vote was cast in this term.
 */
public final class TermAndVoteFile {
    public static final String FILE_NAME = "term-and-vote";

    private static final String TITLE = "raftkv term and vote, format 1";
    private static final Pattern CONTENT =
            Pattern.compile("(" + TITLE + "\nterm (\\d{1,19})\nvote (\\S+)\n)crc32c ([0-9a-f]{8})\n");

    private final AtomicFile file;

    public TermAndVoteFile(Disk disk, Path raftDirectory) {
        this.file = new AtomicFile(disk, raftDirectory.resolve(FILE_NAME));
    }

    /** Reads and validates the file, ignoring any temporary file left by a crash. */
    public TermReadResult read() throws IOException {
        Optional<byte[]> content = file.read();
        if (content.isEmpty()) {
            return new TermReadResult.Absent();
        }
        String text = new String(content.get(), StandardCharsets.US_ASCII);
        Matcher matcher = CONTENT.matcher(text);
        if (!matcher.matches()) {
            return damaged("its content is not valid");
        }
        if (!checksum(matcher.group(1)).equals(matcher.group(4))) {
            return damaged("its checksum is " + matcher.group(4) + ", computed " + checksum(matcher.group(1)));
        }
        try {
            String vote = matcher.group(3);
            return new TermReadResult.Whole(new TermAndVote(
                    Long.parseLong(matcher.group(2)),
                    vote.equals("-") ? Optional.empty() : Optional.of(PeerAddress.parse(vote))));
        } catch (IllegalArgumentException e) {
            return damaged(e.getMessage());
        }
    }

    /**
     * Replaces the file durably, so that the values survive a power loss once this returns. A failure is unrecoverable.
     */
    public void write(TermAndVote value) throws IOException {
        String body = TITLE + "\nterm " + value.term() + "\nvote "
                + value.vote().map(PeerAddress::toString).orElse("-") + "\n";
        byte[] content = (body + "crc32c " + checksum(body) + "\n").getBytes(StandardCharsets.US_ASCII);
        file.write(content);
    }

    private TermReadResult damaged(String reason) {
        return new TermReadResult.Damaged(file.path() + ": " + reason);
    }

    private static String checksum(String body) {
        return Checksum.of(body.getBytes(StandardCharsets.US_ASCII));
    }
}
