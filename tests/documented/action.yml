# The inputs and outputs of the action of 0.6.0. `packaging/test_packaging.py` checks them.
inputs:
  scenario: { required: true }
  baseline: {}
  base: {}
  accept: {}
  max-increase: {}
  require: {}
  replicates: {}
  out: { default: ceiling-results }
  junit: {}
  archive: {}
  sha256: {}
outputs: {}
