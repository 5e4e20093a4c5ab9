# The image's configuration. Override keys with RAFTKV_<SECTION>__<KEY>, or mount another file here.
storage:
  # A directory inside the volume can be renamed, which sets the old data aside in one step.
  data_dir: /var/lib/raftkv/data
