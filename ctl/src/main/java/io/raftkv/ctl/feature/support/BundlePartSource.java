package io.raftkv.ctl.feature.support;

import java.io.IOException;

interface BundlePartSource {
    /** @throws io.raftkv.ctl.base.output.CtlException with the reason why the part, or its rest, is missing */
    void writeTo(PartBuffer partBuffer) throws IOException;
}
