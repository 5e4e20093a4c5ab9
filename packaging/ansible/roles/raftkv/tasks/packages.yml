---
- name: Copy the packages to the admin host
  become: true
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ raftkv_package_directory }}/"
    mode: "0644"
    directory_mode: "0755"
  loop: "{{ [raftkv_ctl_package, raftkv_agent_package, raftkv_admin_agent_package] | unique }}"
  register: raftkv_copied

- name: Install the raftkvctl .deb
  become: true
  ansible.builtin.apt:
    deb: "{{ raftkv_ctl_file }}"
  when: raftkv_ctl_file.endswith('.deb') and not (ansible_check_mode and raftkv_copied is changed)
  register: raftkv_deb

- name: Install the raftkvctl .rpm
  become: true
  ansible.builtin.dnf:
    name: "{{ raftkv_ctl_file }}"
    disable_gpg_check: true # The release's packages are unsigned.
  when: raftkv_ctl_file.endswith('.rpm') and not (ansible_check_mode and raftkv_copied is changed)
  register: raftkv_rpm

# Drills and commands that read past keys run the agent locally. Unlike an installed package, this copy has no service.
- name: Unpack the agent
  become: true
  ansible.builtin.script:
    cmd: unpack-agent {{ raftkv_admin_agent_file | quote }} {{ raftkv_admin_agent_directory }} {{ checksum }}
    creates: "{{ raftkv_admin_agent_directory }}/{{ checksum }}"
  vars:
    checksum: "{{ (raftkv_copied.results | selectattr('item', '==', raftkv_admin_agent_package) | first).checksum }}"
  when: not (ansible_check_mode and raftkv_copied is changed)
