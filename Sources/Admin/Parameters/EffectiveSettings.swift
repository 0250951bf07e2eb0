/// The settings in force at one node: those that the ring stores, and values that CONFIG SET could keep only in memory.
///
/// Invariant: only settings of `Parameter.Scope.ringOrMemory` are overridden, each until the ring stores another value for it.
package struct EffectiveSettings {
    package private(set) var stored: Parameters = Parameters()
    private var overrides: [Parameter.Key: Parameter] = [:]

    package init() {}

    package var current: Parameters { overrides.isEmpty ? stored : Parameters(stored.assigned + overrides.values) }

    package mutating func override(_ parameter: Parameter) {
        if parameter.key.name.spec.scope == .ringOrMemory { overrides[parameter.key] = parameter }
    }

    package mutating func onStored(_ new: Parameters) {
        overrides = overrides.filter { new[$0.key] == stored[$0.key] }
        stored = new
    }
}
