# An example for shoal.yml. Encrypt your copy with ansible-vault: it has passwords.
shoal:
  hosts:
    node1: {ansible_host: 10.0.0.11}
    node2: {ansible_host: 10.0.0.12}
    node3: {ansible_host: 10.0.0.13}
  vars:
    # Files on the machine that runs Ansible. Only miners with Stratum V2 need the key: copy it from
    # a node, or run "shoal authority new FILE".
    shoal_package: /srv/shoal.deb
    # shoal_authority_key: /srv/authority.key

    # How long a node may take until it serves miners.
    shoal_wait_s: 900

    # Replaces /etc/shoal/shoal.conf. The pool is a public one, or an invitation. A single node does
    # not set "site", so that it raises the alarm for a worker that does not return after a restart.
    shoal_config: |
      node-name = {{ inventory_hostname }}
      site = {{ 1 if groups.shoal | length > 1 else 0 }}
      pool = bitcoin
      daemon = http://user:password@10.0.0.2:8332
      seed = {{ groups.shoal | map('extract', hostvars, 'ansible_host') | join(', ') }}
      upnp = 0
      http-listen = {{ ansible_host }}:8080
      stratum-listen-proxied = {{ ansible_host }}:3334
      stratum-address = 10.0.0.10:3333
