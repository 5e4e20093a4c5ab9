package io.raftkv.ctl.feature.support;

import java.io.IOException;

/** Produces the content of one file in a support bundle. */
interface BundlePartSource {
    /**
     * Writes the part's content.
     *
     * @throws io.raftkv.ctl.base.output.CtlException with the reason that the part is missing or incomplete
     */
    void writeTo(PartBuffer partBuffer) throws IOException;
}
