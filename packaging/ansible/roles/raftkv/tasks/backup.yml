---
- name: Look for the backup key and the repository's directory
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
  loop: ["{{ raftkv_backup_key_file }}", "{{ raftkv_backup_repository }}"]
  register: raftkv_backup_files

# If the key exists, a missing directory probably means that the backup disk is not mounted.
- name: Create the repository's directory on the first run
  become: true
  ansible.builtin.file:
    path: "{{ raftkv_backup_repository }}"
    state: directory
    owner: "{{ ansible_facts.user_id }}"
    mode: "0700"
  when: raftkv_backup_repository.startswith('/') and raftkv_backup_files.results | map(attribute='stat.exists') is not any
  register: raftkv_backup_directory

- name: Initialize the repository
  raftkvctl:
    argv:
      - repo
      - init
      - "{{ raftkv_backup_repository }}"
      - --name={{ raftkv_backup_name }}
      - --encrypt
      - --key-file={{ raftkv_backup_key_file }}
      - --if-not-exists
  when: not (ansible_check_mode and raftkv_backup_directory is changed)
  register: raftkv_repository

- name: Install the continuous backup service
  become: true
  environment:
    HOME: "{{ ansible_facts.user_dir }}" # Root uses the administrator's context.
  raftkvctl:
    argv: "{{ ['backup', 'schedule', 'install', '--repo', raftkv_backup_name, '--continuous'] + raftkv_backup_options }}"
  when: not (ansible_check_mode and (raftkv_backup_directory is changed or raftkv_repository is changed))
